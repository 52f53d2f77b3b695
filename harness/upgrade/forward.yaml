# yaml-language-server: $schema=../../scenarios/schema.json
# Two clusters of an earlier build are upgraded node by node under load, the source ahead of the target.
#
# While the source is mixed, partitions move from the one build to the other and back, topics and users come and go through every node, and a
# node of the present build takes the actions on links. The topic that moves gets its link afterwards, since the earlier build repeats a slab
# that the present one left half sent: so every duplicate is judged here, and back.yaml moves the cursors of links.
#
# What breaks it: a call, an entry or a file that the other build reads differently; an entry that is proposed before every member applies it.
name: an upgrade from an earlier build
backends: {only: [process], reason: the nodes are two builds of the broker}
source: {nodes: 3, release: e6c3e39}
target: {nodes: 3, release: e6c3e39}
topics:
  orders: {partitions: 3}
  bills: {partitions: 3}
  bills-copy: {partitions: 3, parent: bills}
links:
  - {parent: orders, child: orders-to-b, lanes: 4}
  - {parent: bills, child: bills-to-b, lanes: 2, from: earliest, attach: step}
load:
  - {topic: orders, rate: 20/s, for: 95s, keys: 30, batch: 5, payload: {json: 60%, text: 20%, binary: 20%, size: 200B..1KiB}}
  - {topic: bills, rate: 10/s, for: 95s, keys: 30, batch: 5}
churn: {rounds: 9}
faults:
  - {at: 5s, upgrade: source-1}
  - {at: 30s, upgrade: target-1}
  - {at: 38s, upgrade: source-2}
  - {at: 62s, upgrade: source-3}
  - {at: 72s, upgrade: target-2}
  - {at: 80s, upgrade: target-3}
steps:
  - {at: 13s, action: pause, link: orders-to-b}
  - {at: 14s, action: move, link: bills-to-b, partition: 0}
  - {at: 16s, action: move, link: bills-to-b, partition: 1}
  - {at: 18s, action: move, link: bills-to-b, partition: 2}
  - {at: 20s, action: resume, link: orders-to-b}
  - {at: 22s, action: look, link: orders-to-b, shows: {state: running, lag_complete: "true"}}
  - {at: 24s, action: set_limits, remote: b, limits: {compression: zstd}}
  - {at: 46s, action: rotate_password}
  - {at: 48s, action: move, link: bills-to-b, partition: 0}
  - {at: 50s, action: move, link: bills-to-b, partition: 1}
  - {at: 52s, action: move, link: bills-to-b, partition: 2}
  - {at: 56s, action: attach, link: bills-to-b}
  - {at: 88s, action: test, link: orders-to-b, shows: {result: pass}}
expect:
  drained: 120s
  never: {orders-to-b: [rejected_record, target_replaced, target_missing, no_batch_produce, forbidden]}
  logs: [{message: "metadata replica stopped: an entry cannot be applied by this release; upgrade this node", is: == 0}]
