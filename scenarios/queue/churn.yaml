# Topics and users come, change and go through each of three nodes, while one node is frozen and the leader is killed.
# What breaks it: a record or a frontier of a deleted topic in the next one of its name, a password or a grant that outlives its change, a new
# partition without a cursor, a gauge of what is gone, a change without an answer that is missing in the audit trail.
name: topics and users come and go
covers: [metadata-agrees, access-is-kept, local-children, audit-is-judged]
source: {nodes: 3}
topics: {orders: {partitions: 3}}
links: [{parent: orders, child: orders-to-b}]
load: [{topic: orders, rate: 10/s, for: 60s, keys: 20}]
churn: {rounds: 12}
faults:
  - {at: 30s, for: 8s, pause: source-1}
  - {at: 47s, for: 3s, kill: source leader}
