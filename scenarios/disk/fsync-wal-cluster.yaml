# yaml-language-server: $schema=../schema.json
# The write-ahead log of one node of three fails, and the node hands its produces to another one until it is restarted.
#
# What breaks it: a node that refuses every produce from then on, a 202 for a record that no log has, a key out of order.
name: the write-ahead log of one member fails
covers: [accepted-is-on-disk, accepted-survives, dispatched-in-order, no-gap]
backends: {only: [sim], reason: only a disk in memory fails on demand}
source: {nodes: 3}
topics: {orders: {partitions: 3}}
links: [{parent: orders, child: orders-to-b}]
load: [{topic: orders, rate: 30/s, for: 30s, keys: 30}]
faults:
  - {at: 5s, for: 5s, disk: {node: source-1, fault: fsync_error, files: wal}}
  - {at: 22s, for: 3s, disk: {node: source-1, fault: power_loss}}
expect:
  drained: 60s
  produces:
    - {status: 500, from: 7s, until: 21s, is: "== 0"}
