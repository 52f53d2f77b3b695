# A member is decommissioned while records that it accepted wait for an owner with a full disk.
# What breaks it: a member that leaves before its ingress is empty.
name: a member with waiting records is decommissioned
covers: [accepted-survives, cluster-heals, no-gap]
backends: {only: [sim], reason: only a disk in memory fails on demand}
source: {nodes: 3, spares: 1}
topics: {orders: {partitions: 3}}
links: [{parent: orders, child: orders-to-b}]
load: [{topic: orders, rate: 20/s, for: 36s, keys: 30, batch: 5}]
consumers: []
faults:
  - {at: 10s, for: 22s, disk: {node: source-1, fault: full, files: partitions}}
steps:
  - {at: 1s, action: join, node: source-4}
  - {at: 15s, action: decommission, node: source-2}
expect:
  logs:
    - {message: this node is decommissioned and holds nothing any more; stop it, until: 32s, is: "== 0"}
