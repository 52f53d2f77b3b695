# Limits of a remote are changed one at a time under load, and each holds at once.
# An answer takes a second, so that the requests of ten seconds tell how many are under way. Later the target stands still for less than the old timeout.
# What breaks it: a limit that can only be raised or only lowered, a client that keeps its timeout.
name: limits change while a link sends
covers: [limits-change-live, requests-are-bounded, answer-never-comes]
backends: {only: [sim], reason: the counts of requests hold in virtual time alone}
topics: {orders: {partitions: 3}}
remotes: {b: {limits: {max_in_flight: 8, request_timeout_ms: 30000}}}
links: [{parent: orders, child: orders-to-b}]
load: [{topic: orders, rate: 20/s, for: 55s, keys: 50, batch: 10}]
consumers: []
faults:
  - {at: 1s, for: 31s, between: [source, target], toxic: {type: latency, stream: downstream, latency: 1s}}
  - {at: 40s, for: 12s, pause: target-1}
steps:
  - {at: 5s, action: set_limits, limits: {max_in_flight: 2}}
  - {at: 19s, action: set_limits, limits: {max_in_flight: 8}}
  - {at: 36s, action: set_limits, limits: {request_timeout_ms: 5000}}
  - {at: 39s, action: look, link: orders-to-b, shows: {narad_remote_errors_total: "== 0"}}
  - {at: 48s, action: look, link: orders-to-b, shows: {narad_remote_errors_total: "> 0"}}
expect:
  requests:
    - {route: chunk, from: 8s, until: 18s, is: "<= 22"}
    - {route: chunk, from: 21s, until: 31s, is: "> 30"}
