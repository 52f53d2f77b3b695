# Few records and no fault, so that consumers mostly wait and everything is owed at once: one at a time, through any node, of a delayed child too.
# Links begin on the way, each at another place.
# What breaks it: a waiting consumer that nobody wakes for a record that is new, given back or past its lease, a child that is late, a link that
# starts at the wrong record, a counter that is off.
name: consumers of a quiet topic
covers: [queue-semantics, local-children, delay-is-kept, no-gap]
source: {nodes: 3}
topics: {orders: {partitions: 3}, later: {partitions: 4, parent: orders, delay: 12s}, unread: {partitions: 3, parent: orders}}
links:
  - {parent: orders, child: orders-to-b, attach: step}
  - {parent: orders, child: all-to-b, topic: all, from: earliest, attach: step}
  - {parent: orders, child: rest-to-b, topic: rest, from: unconsumed, attach: step}
load: [{topic: orders, every: 3s, for: 45s, keys: 20, keyless: 20%, pinned: 20%, batch: 20}]
consumers: [{topic: orders, count: 3, batch: 1}, {topic: later}]
steps:
  - {at: 11s, action: attach, link: orders-to-b}
  - {at: 17s, action: attach, link: all-to-b}
  - {at: 23s, action: attach, link: rest-to-b}
