# The source loses its power soon after its logs have begun new segments.
# What breaks it: a segment whose records are synced and whose name is not.
name: the power is lost after a new segment
covers: [accepted-survives, visible-after-sync, no-gap]
backends: {only: [sim], reason: only a disk in memory can forget what was not synced}
source: {config: {storage: {segment_bytes: 1048576}}}
topics: {orders: {partitions: 3}}
links: [{parent: orders, child: orders-to-b}]
load: [{topic: orders, rate: 10/s, for: 17s, keys: 30, payload: {text: 100%, size: 48KiB}}]
consumers: []
faults:
  - {at: 8s, for: 6s, disk: {node: source-1, fault: slow_fsync, files: wal, delay: 170ms}} # so that a write is always there to be lost
  - {at: 11030ms, for: 1s, disk: {node: source-1, fault: power_loss}}
