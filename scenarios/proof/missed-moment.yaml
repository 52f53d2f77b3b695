# yaml-language-server: $schema=../schema.json
# A fault that misses what it aims at proves nothing: the move is over before it waits, or the cut ends before the others have a leader.
#
# What breaks it: a harness that counts a fault as landed although it hit nothing.
name: a fault misses its moment
covers: [no-gap]
backends: {only: [sim], reason: only the simulation can hold a move in a phase}
matrix:
  aim:
    phase: {fault: {at: 8s, for: 1s, during: move of orders/0, phase: frozen, kill: source giver}}
    changes: {fault: {at: 8s, for: 100ms, between: [source leader, source], cut: true, misses: [users]}}
source: {nodes: 3}
topics: {orders: {partitions: 3}}
links: [{parent: orders, child: orders-to-b}]
load: [{topic: orders, rate: 10/s, for: 12s, keys: 30}]
faults: [$(aim.fault)]
steps: [{at: 4s, action: move, link: orders-to-b, partition: 0}]
expect: {inconclusive: missed its moment}
