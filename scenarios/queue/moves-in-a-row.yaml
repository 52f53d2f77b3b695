# Partitions move every second under consumers that keep up, and no node fails.
# What breaks it: an ack of the last moment that stays with the old owner, a partition that stays closed to consumers where it arrives.
name: consumers while one move follows another
covers: [queue-semantics, no-gap]
backends: {only: [sim], reason: the moves keep their times in virtual time alone}
source: {nodes: 3}
topics: {orders: {partitions: 3}}
links: [{parent: orders, child: orders-to-b}]
load: [{topic: orders, rate: 100/s, for: 10s, keys: 30, batch: 4}]
consumers: [{topic: orders, count: 4}]
steps:
  - {at: 1050ms, action: move, link: orders-to-b, partition: 0}
  - {at: 2060ms, action: move, link: orders-to-b, partition: 1}
  - {at: 3070ms, action: move, link: orders-to-b, partition: 2}
  - {at: 4080ms, action: move, link: orders-to-b, partition: 0}
  - {at: 5090ms, action: move, link: orders-to-b, partition: 1}
  - {at: 6100ms, action: move, link: orders-to-b, partition: 2}
  - {at: 7110ms, action: move, link: orders-to-b, partition: 0}
  - {at: 8120ms, action: move, link: orders-to-b, partition: 1}
