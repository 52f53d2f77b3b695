# yaml-language-server: $schema=../schema.json
# Local children lie on other nodes than their parent, from the start and after a node has joined and another one has left.
#
# What breaks it: a child that is placed like any other topic, a balancer or a decommission that counts partitions and nothing else.
name: children lie apart from their parent
covers: [cluster-heals, local-children]
backends: {only: [sim], reason: where partitions lie is the same on every backend}
source: {nodes: 3, spares: 1}
topics: {orders: {partitions: 12}, copy: {partitions: 12, parent: orders}}
links: [{parent: orders, child: orders-to-b, lanes: 1}]
load: [{topic: orders, rate: 10/s, for: 30s, keys: 30}]
consumers: []
steps:
  - {at: 1s, action: look, link: orders-to-b, shows: {partitions_with_parent: == 0}}
  - {at: 2s, action: join, node: source-4}
  - {at: 14s, action: look, link: orders-to-b, shows: {partitions_with_parent: == 0, partitions_uneven: == 0}}
  - {at: 15s, action: decommission, node: source-2}
  - {at: 28s, action: look, link: orders-to-b, shows: {partitions_with_parent: == 0}}
