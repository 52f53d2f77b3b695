# yaml-language-server: $schema=../schema.json
# The cluster secret is rotated node by node, one node lacks the previous secret, and the leader dies in the re-encrypt of the next rotation.
#
# Nodes with different secrets refuse each other for a while. The node without the previous secret holds its records until the password is entered again.
#
# What breaks it: records that are dropped when their owner refuses the node that took them, a link that stays stalled once its password can be read, a
# re-encrypt that is lost with its leader.
name: the rotation of the cluster secret goes wrong
covers: [previous-secret-opens, reencrypt-keeps-changes, no-secret-anywhere, audit-is-judged, cluster-heals, no-gap]
backends: {only: [sim], reason: only the simulation can kill between a commit and its audit line}
source: {nodes: 3}
topics: {orders: {partitions: 3}}
links: [{parent: orders, child: orders-to-b, lanes: 2}]
load: [{topic: orders, rate: 10/s, for: 135s, keys: 30, batch: 2}]
faults:
  - {at: 4s, rotate_secret: in_turn, forgets: source-2}
  - {at: 85s, rotate_secret: at_once}
  - {at: 100s, for: 3s, kill: source leader, unaudited: true}
  - {at: 122s, restart: source-2}
steps:
  - {at: 48s, action: look, link: orders-to-b, shows: {state: credential_unreadable}}
  - {at: 50s, action: rotate_password}
  - {at: 101s, action: reencrypt, expect: 503}
  - {at: 120s, action: reencrypt, shows: {password: already_current}}
expect:
  logs:
    - {message: "refused a peer: its NARAD_CLUSTER_SECRET is not this node's", is: ">= 1"}
