# The oldest records of a segment pass the retention while younger ones in it still wait for the target.
# By the node's clock the first records are 25 hours old, and the others 12 hours or less.
# What breaks it: retention that goes by another record of a segment than its youngest.
name: old and young records share a segment
covers: [losses-are-told, no-gap]
backends: {only: [sim], reason: a node has a clock of its own there alone}
topics: {orders: {partitions: 3, retention: 24h}}
links: [{parent: orders, child: orders-to-b}]
load: [{topic: orders, rate: 4/s, for: 110s, keys: 30}]
consumers: []
faults:
  - {at: 4s, for: 100s, between: [source, target], cut: true}
  - {at: 5s, for: 12s, clock: {node: source-1, step: +13h}}
  - {at: 20s, for: 80s, clock: {node: source-1, step: +25h}}
expect:
  metrics: {narad_fanout_child_dropped_messages: "== 0"}
