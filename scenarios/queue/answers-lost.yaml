# Connections between nodes break again and again while acks are on their way to the owner and back.
# What breaks it: a 503, which says that nothing was done, for an ack that the owner carried out.
name: answers to forwarded acks are lost
covers: [queue-semantics]
backends: {only: [sim], reason: the short cuts meet answers on their way in virtual time alone}
source: {nodes: 3}
topics: {orders: {partitions: 3}}
links: [{parent: orders, child: orders-to-b}]
load: [{topic: orders, rate: 20/s, for: 29s, keys: 30, batch: 4}]
consumers: [{topic: orders, count: 8, batch: 2}]
faults:
  - {at: 1s, for: 25s, between: [source-1, source], carries: rpc, toxic: {type: latency, latency: 400ms}}
  - {at: 3s, for: 200ms, every: 4s, times: 6, between: [source-1, source], carries: rpc, cut: true}
