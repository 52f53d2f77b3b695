# yaml-language-server: $schema=../schema.json
# The leader hears nothing of Raft while remotes, users and topics change, and comes back as the same process.
#
# It learns of the changes from the log, or from a snapshot when the others have dropped that part of the log.
#
# What breaks it: a cache of passwords, grants, schemas or credentials that only a restart empties, or only an entry of the log and no snapshot.
name: a member misses changes
covers: [metadata-agrees, access-is-kept, cluster-heals, no-gap]
matrix:
  by:
    log: {config: {cluster: {raft_trailing_logs: 1000}}, restored: "== 0"}
    snapshot: {config: {cluster: {raft_snapshot_threshold: 2, raft_snapshot_interval: 1s, raft_trailing_logs: 1}}, restored: ">= 1"}
source: {nodes: 3, config: $(by.config)}
topics: {orders: {partitions: 3}}
links: [{parent: orders, child: orders-to-b, lanes: 2}]
load: [{topic: orders, rate: 20/s, for: 40s, keys: 30, batch: 2}]
faults:
  - {at: 4s, for: 18s, between: [source leader, source], cut: true, carries: raft, misses: [remotes, users, topics]}
expect:
  logs:
    - {message: metadata restored from a snapshot, is: $(by.restored)}
