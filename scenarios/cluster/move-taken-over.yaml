# yaml-language-server: $schema=../schema.json
# The old owner dies or is cut off near the end of a move, the new one takes over after two minutes, and then the old one comes back.
#
# What breaks it: a leader that ends the move of a dead node, a giver that takes records again while nobody hears it, a takeover without the
# positions of cursors and consumers, a giver that serves what it had when it is back.
name: a move outlives its giver
covers: [accepted-survives, cluster-heals, cursor-moves-along, only-the-owner-sends, no-gap, duplicates-are-explained]
backends: {only: [sim], reason: only the simulation can hold a move in a phase}
matrix:
  giver:
    killed: {fault: {at: 5s, for: 160s, during: move, phase: frozen, kill: source giver}}
    cut-off: {fault: {at: 5s, for: 160s, during: move, phase: frozen, between: [source giver, source], cut: true}}
source: {nodes: 3}
topics: {orders: {partitions: 3}}
links: [{parent: orders, child: orders-to-b, lanes: 2}]
load: [{topic: orders, rate: 5/s, for: 180s, keys: 30}]
consumers: [{topic: orders}]
faults:
  - $(giver.fault)
steps:
  - {at: 6s, action: move, link: orders-to-b, partition: 0}
expect:
  logs:
    - {message: a partition has moved here, until: 125s, is: == 0}
    - {message: a partition has moved here, until: 160s, is: == 1}
