# First the partitions have no room and then the ingress log, on a node that is never restarted.
# Accepted records wait in the ingress and hold up a detach. Refused ones count nowhere.
# What breaks it: a detach that looks at the partitions alone, a backlog that keeps what was refused.
name: the backlog of a node with a full disk
covers: [unsent-refuses-the-delete, delete-loses-nothing, accepted-is-on-disk, health-and-metrics]
backends: {only: [sim], reason: only a disk in memory fails on demand}
topics: {orders: {partitions: 3}}
links: [{parent: orders, child: orders-to-b}]
load: [{topic: orders, rate: 10/s, for: 25s, keys: 20}]
consumers: []
faults:
  - {at: 2s, for: 8s, disk: {node: source-1, fault: full, files: partitions}}
  - {at: 15s, for: 5s, disk: {node: source-1, fault: full, files: wal}}
steps:
  - {at: 7s, action: look, link: orders-to-b, shows: {narad_ingress_dispatch_backlog_records: "> 0"}}
  - {at: 7s, action: detach, link: orders-to-b, expect: 409}
expect:
  produces: [{status: 503, from: 15s, until: 20s, is: "> 0"}]
