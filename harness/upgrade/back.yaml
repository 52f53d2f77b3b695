# yaml-language-server: $schema=../../scenarios/schema.json
# All nodes but one of each cluster are upgraded under load, the target ahead of the source, and go back to the earlier build.
#
# The node that stays behind takes the actions on links, and is restarted, so that one of the present build leads. Snapshots are frequent, so
# that each build starts from those of the other.
#
# What breaks it: a snapshot, an entry, a cursor or a log that the earlier build cannot open; an answer that its members or its sender cannot read.
name: an upgrade that is taken back
backends: {only: [process], reason: the nodes are two builds of the broker}
source: {nodes: 3, release: e6c3e39, config: {cluster: {raft_snapshot_threshold: 16, raft_snapshot_interval: 5s}}}
target: {nodes: 3, release: e6c3e39}
topics:
  orders: {partitions: 3}
  orders-copy: {partitions: 3, parent: orders}
links:
  - {parent: orders, child: orders-to-b, lanes: 4}
  - {parent: orders, child: orders-late, topic: late, lanes: 2, from: earliest, attach: step}
load: [{topic: orders, rate: 20/s, for: 95s, keys: 30, batch: 5, payload: {json: 60%, text: 20%, binary: 20%, size: 200B..1KiB}}]
churn: {rounds: 9}
faults:
  - {at: 5s, upgrade: target-1}
  - {at: 11s, upgrade: target-2}
  - {at: 17s, upgrade: source-2}
  - {at: 24s, upgrade: source-3}
  - {at: 31s, for: 3s, restart: source-1}
  - {at: 62s, downgrade: source-2}
  - {at: 69s, downgrade: source-3}
  - {at: 76s, downgrade: target-1}
  - {at: 82s, downgrade: target-2}
steps:
  - {at: 40s, action: attach, link: orders-late}
  - {at: 42s, action: pause, link: orders-to-b}
  - {at: 44s, action: move, link: orders-to-b, partition: 0}
  - {at: 46s, action: move, link: orders-to-b, partition: 1}
  - {at: 48s, action: move, link: orders-to-b, partition: 2}
  - {at: 52s, action: resume, link: orders-to-b}
  - {at: 54s, action: look, link: orders-to-b, shows: {state: running, lag_complete: "true"}}
  - {at: 56s, action: rotate_password}
  - {at: 90s, action: test, link: orders-to-b, shows: {result: pass}}
expect:
  drained: 120s
  never: {orders-to-b: [rejected_record, target_replaced, target_missing, no_batch_produce, forbidden]}
  logs: [{message: "metadata replica stopped: an entry cannot be applied by this release; upgrade this node", is: == 0}]
relax:
  - {judge: duplicates explained, reason: the earlier build repeats a slab that the present one left half sent}
  - {judge: lag is true, reason: "the node that is asked stays of the earlier build, whose lag leaves the ingress out"}
