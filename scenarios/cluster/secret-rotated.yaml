# yaml-language-server: $schema=../schema.json
# The cluster secret is rotated under load as the manual says, and a node then starts without the previous one.
#
# What breaks it: a previous secret that opens nothing, a re-encrypt that leaves a password under the old key, a secret in a log line.
name: the cluster secret is rotated
covers: [previous-secret-opens, reencrypt-keeps-changes, no-secret-anywhere, cluster-heals, no-gap]
backends: {only: [process, sim], reason: a container keeps its environment}
source: {nodes: 3}
topics: {orders: {partitions: 3}}
links: [{parent: orders, child: orders-to-b, lanes: 2}]
load: [{topic: orders, rate: 20/s, for: 30s, keys: 30, batch: 2}]
faults:
  - {at: 4s, rotate_secret: at_once}
  - {at: 20s, restart: source owner of orders/0}
steps:
  - {at: 16s, action: reencrypt, shows: {password: reencrypted}}
  - {at: 18s, action: move, link: orders-to-b, partition: 0}
expect:
  never: {orders-to-b: [credential_unreadable, auth_failed]}
