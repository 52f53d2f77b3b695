# yaml-language-server: $schema=../schema.json
# A node of a move dies, or the two are parted, while the partition is copied, while it is frozen and while it is handed over.
#
# What breaks it: a partition that stays frozen for an attempt that was replaced, a taker that builds on what it had copied before its death, acks and
# positions that a second attempt leaves behind.
name: a move is hit in each of its phases
covers: [dispatched-in-order, cluster-heals, cursor-moves-along, queue-semantics, no-gap, order-is-judged, duplicates-are-explained]
backends: {only: [sim], reason: only the simulation can hold a move in a phase}
matrix:
  phase: [copying, frozen, handing_over]
source: {nodes: 3}
topics: {orders: {partitions: 3}}
links: [{parent: orders, child: orders-to-b, lanes: 2}]
load: [{topic: orders, rate: 20/s, for: 75s, keys: 30, batch: 2, pinned: 10%}]
consumers: [{topic: orders}]
faults:
  - {at: 5s, for: 3s, during: move of orders/0, phase: $(phase), kill: source giver}
  - {at: 25s, for: 3s, during: move of orders/1, phase: $(phase), kill: source taker}
  - {at: 45s, for: 8s, during: move of orders/2, phase: $(phase), between: [source taker, source], cut: true}
steps:
  - {at: 6s, action: move, link: orders-to-b, partition: 0}
  - {at: 26s, action: move, link: orders-to-b, partition: 1}
  - {at: 46s, action: move, link: orders-to-b, partition: 2}
expect:
  logs:
    - {message: a partition has moved here, is: ">= 3"}
