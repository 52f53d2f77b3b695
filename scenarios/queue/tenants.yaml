# Topics and users come and go on one node without a fault, so that every answer is owed exactly. In the last round a user owns the topics.
# What breaks it: a grant that allows too much, a topic that a deleted user's namesake inherits, a page that leaves a topic out, more leases than
# the limits allow, a new schema that is taken for the old one, a refusal without an audit line.
name: users own topics and go
covers: [access-is-kept, queue-semantics, schemas-hold, audit-is-judged]
topics: {orders: {partitions: 3}}
links: [{parent: orders, child: orders-to-b}]
load: [{topic: orders, rate: 10/s, for: 10s, keys: 20}]
consumers: []
churn: {rounds: 5}
