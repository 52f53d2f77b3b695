# yaml-language-server: $schema=../schema.json
# For a minute a client asks another of three nodes each time, and gets the answers of a single node.
#
# Topics, children, schemas, users and grants are made, used at once, changed and deleted. For most of the time Raft is late, so that a follower hears
# of a change after the client does unless the answer waits for it.
#
# What breaks it: a 404 for what was just created, a 202 for what was just deleted, a grant that outlives its end, a 503 with all nodes alive.
name: a client goes round three nodes
covers: [metadata-agrees, access-is-kept]
source: {nodes: 3}
topics: {orders: {partitions: 3}}
links: [{parent: orders, child: orders-to-b}]
load: [{topic: orders, rate: 10/s, for: 60s, keys: 20}]
consumers: []
churn: {rounds: 18, roam: true}
faults:
  - {at: 15s, for: 40s, between: [source leader, source], carries: raft, toxic: {type: latency, latency: 30ms}}
expect: {drained: 60s}
