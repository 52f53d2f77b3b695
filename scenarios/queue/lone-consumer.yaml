# One consumer with short leases, and long silences between bursts: only the clock can free a record that it forgot.
# What breaks it: the end of a lease that wakes nobody, so that a consume sits out its wait beside a free record.
name: a lone consumer waits for leases to end
covers: [queue-semantics]
topics: {orders: {partitions: 3, lease: 2s}}
links: [{parent: orders, child: orders-to-b}]
load: [{topic: orders, every: 8s, for: 120s, keys: 20, batch: 30}]
consumers: [{topic: orders, count: 1}]
