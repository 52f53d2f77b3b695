# Two nodes restart while records of their ingress and of a local child wait for the third, whose disk is full.
# Large records without a key fill a segment of each ingress log and go to other partitions after 3 s. The checkpoint then moves up to the first record
# with a key, in the middle of that segment.
# What breaks it: a checkpoint that passes a waiting record, a segment that is deleted with one, a cursor that passes what only some partitions of its
# child have taken.
name: nodes restart while records wait for an owner
covers: [accepted-survives, dispatched-in-order, local-children, slab-by-slab, no-gap]
backends: {only: [sim], reason: only a disk in memory fails on demand}
source: {nodes: 3, config: {storage: {segment_bytes: 1048576}}}
topics: {orders: {partitions: 3}, audit: {partitions: 4, parent: orders}, scans: {partitions: 3}}
links: [{parent: orders, child: orders-to-b}]
load:
  - {topic: orders, rate: 30/s, for: 1s, keys: 30, batch: 3}
  - {topic: scans, at: 2s, rate: 60/s, for: 2s, keys: 0, payload: {text: 100%, size: 40KiB}}
  - {topic: orders, at: 2500ms, rate: 20/s, for: 28s, keys: 30, batch: 6}
consumers: []
faults:
  - {at: 1500ms, for: 24s, disk: {node: source-3, fault: full, files: partitions}}
  - {at: 8s, for: 1s, kill: source-1}
  - {at: 12s, restart: source-2}
