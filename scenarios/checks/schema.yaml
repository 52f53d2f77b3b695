# The JSON Schema of the target's topic changes while the link runs, later that of the parent.
# The topic has a JSON Schema on both sides: what it does not take is refused at the source, alone. Another target whose schema differs cannot be attached, and
# then can. The running link's target comes to take less than the parent: the first record that it refuses holds its lane, and no record is passed over or
# lost, until the target takes it again. The parent comes to take less as well, and the link goes on with what was stored before.
# A schema that takes less is refused unless it is forced.
# What breaks it: a payload that is stored unchecked, a batch produce that checks no schema, an attach that compares none, a refused record that is dropped.
name: the schema of a topic changes
covers: [schemas-hold, topics-match, answer-400-of-a-record, listing-agrees-with-answers, scripted-targets, no-gap, order-is-judged, hours-in-seconds]
topics: {orders: {partitions: 3, schema: {type: [object, array]}}}
links:
  - {parent: orders, child: orders-to-b}
  - {parent: orders, child: late, topic: orders-late, attach: step}
load: [{topic: orders, rate: 100/s, for: 60s, keys: 50, payload: {json: 100%, size: 200B..1KiB}}]
steps:
  - {at: 6s, action: test, link: orders-to-b, shows: {result: pass, class: none}}
  - {at: 7s, action: target_schema, link: late, schema: {type: object}, expect: 400}
  - {at: 8s, action: target_schema, link: late, schema: {type: object}}
  - {at: 12s, action: attach, link: late, expect: 409, says: schema}
  - {at: 14s, action: target_schema, link: orders-to-b, schema: {type: object}}
  - {at: 18s, action: test, link: orders-to-b, shows: {result: fail, class: schema_mismatch}}
  - {at: 20s, action: look, link: orders-to-b, shows: {state: rejected_record, lag_messages: "> 0"}}
  - {at: 24s, action: target_schema, link: orders-to-b, schema: {type: [array, object]}}
  - {at: 24s, action: target_schema, link: late, schema: {type: [object, array]}}
  - {at: 28s, action: attach, link: late}
  - {at: 50s, action: parent_schema, link: orders-to-b, schema: {type: object}}
expect:
  drained: 60s
  states: {orders-to-b: [running, rejected_record, running]}
  never: {late: [rejected_record]}
  produces:
    - {status: 400, until: 49s, is: "> 0"}
    - {status: 400, from: 51s, is: "> 20%"} # strings and arrays, a sixth of the load each
  metrics: {narad_fanout_remote_skipped_records_total: "== 0"}
