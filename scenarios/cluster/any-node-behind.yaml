# yaml-language-server: $schema=../schema.json
# A client goes round three nodes while one of them hears nothing of Raft.
#
# That node misses every change. It may answer 503, and it goes on taking the records of the load.
#
# What breaks it: a 404 for a topic that exists, a produce that needs a leader.
name: a client meets a node that is behind
covers: [metadata-agrees, cluster-heals]
source: {nodes: 3}
topics: {orders: {partitions: 3}}
links: [{parent: orders, child: orders-to-b}]
load: [{topic: orders, rate: 10/s, for: 40s, keys: 20}]
consumers: []
churn: {rounds: 12, roam: true}
faults:
  - {at: 5s, for: 28s, between: [source-3, source], carries: raft, cut: true}
expect:
  drained: 60s
  produces:
    - {status: 503, is: "== 0"}
