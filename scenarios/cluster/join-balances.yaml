# yaml-language-server: $schema=../schema.json
# A node joins under load and has its twelve of 48 partitions four seconds later.
#
# What breaks it: a balancer that lets a newcomer wait, a newcomer that counts as dead until its next heartbeat, a pause between two rounds of moves,
# moves from one node that get in each other's way.
name: a new node gets its share at once
covers: [cluster-heals, cursor-moves-along, no-gap, order-is-judged, duplicates-are-explained]
backends: {only: [sim], reason: the seconds are exact only in virtual time}
source: {nodes: 3, spares: 1}
topics: {orders: {partitions: 48}}
links: [{parent: orders, child: orders-to-b, lanes: 1}]
load: [{topic: orders, at: 30s, rate: 40/s, for: 15s, keys: 200, batch: 4}]
steps:
  - {at: 35s, action: join, node: source-4}
  - {at: 39s, action: look, link: orders-to-b, shows: {partitions_uneven: == 0}}
expect:
  logs:
    - {message: a partition has moved here, on: source-4, is: == 12}
