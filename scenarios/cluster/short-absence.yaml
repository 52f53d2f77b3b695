# A node that has sent many commits is away for eight seconds, and every key stays in its partition.
# What breaks it: keys that leave for another partition before their 30 s are over, an owner that refuses the commits of a node's next process.
name: a node is away for a short time
covers: [dispatched-in-order, cluster-heals]
backends: {only: [sim], reason: on a busy machine a node may be away for longer}
source: {nodes: 3}
topics: {orders: {partitions: 3}}
links: [{parent: orders, child: orders-to-b}]
load: [{topic: orders, rate: 30/s, for: 35s, keys: 30}]
consumers: []
faults:
  - {at: 20s, for: 8s, restart: source-2}
steps:
  - {at: 27s, action: look, link: orders-to-b, shows: {narad_ingress_dispatch_backlog_records: "> 0"}}
  - {at: 42s, action: look, link: orders-to-b, shows: {narad_ingress_dispatch_backlog_records: "== 0"}}
