# The target topic becomes a delay child while the link runs, and is set free again.
# What breaks it: a record passed over at 409, a check that passes, a block that does not clear by itself once the topic takes records again.
name: the target topic is turned into a delay child
covers: [answer-409, states-clear-by-themselves, blocked-record-is-logged, no-gap, states-are-judged]
backends: {only: [sim], reason: stalls are retried every 30 s}
topics: {orders: {partitions: 3}}
links: [{parent: orders, child: orders-to-b, lanes: 2}]
load: [{topic: orders, rate: 40/s, for: 120s, keys: 50, batch: 5}]
steps:
  - {at: 10s, action: target_topic, link: orders-to-b, to: delay_child}
  - {at: 30s, action: look, link: orders-to-b, shows: {state: rejected_record, blocked: rejected_record, lag_messages: "> 0"}}
  - {at: 40s, action: test, link: orders-to-b, shows: {result: fail, class: target_is_delay_child}}
  - {at: 50s, action: target_topic, link: orders-to-b, to: alone}
expect:
  drained: 60s
  states: {orders-to-b: [running, rejected_record, running]}
