# Both sides store their records compressed. The same keys are produced singly and in batches, and consumers, a local child and a link read them.
# What breaks it: payloads that share memory when they are unpacked together, a key whose partition depends on how it was produced, a binary key
# that is delivered as text.
name: compressed records, singly and in batches
covers: [bytes-stay, bytes-are-judged, queue-semantics, local-children]
source: {config: {storage: {codec: zstd}}}
target: {config: {storage: {codec: zstd}}}
topics: {orders: {partitions: 3}, audit: {partitions: 3, parent: orders}}
links: [{parent: orders, child: orders-to-b}]
load:
  - {name: single, topic: orders, rate: 10/s, for: 10s, keys: 10, batch: 1}
  - {name: batches, topic: orders, rate: 40/s, for: 10s, keys: 10, nasty_keys: true, batch: 20, payload: {json: 40%, text: 40%, binary: 20%, size: 50B..4KiB}}
consumers: [{topic: orders}]
