# The target topic is replaced while its link is paused, and one resume both accepts it and ends the pause.
# What breaks it: a plain resume that takes another topic, an accepted target that leaves the link paused.
name: the target topic is replaced during a pause
covers: [pause-and-resume, recreated-target-stops-the-link, listing-agrees-with-answers]
backends: {only: [sim], reason: the times of the checks hold in virtual time alone}
topics: {orders: {partitions: 3}}
links: [{parent: orders, child: orders-to-b}]
load: [{topic: orders, rate: 10/s, for: 20s, keys: 20}]
consumers: []
steps:
  - {at: 3s, action: pause, link: orders-to-b}
  - {at: 5s, action: target_topic, link: orders-to-b, to: recreated}
  - {at: 7s, action: resume, link: orders-to-b, expect: 409}
  - {at: 8s, action: look, link: orders-to-b, shows: {paused: "true"}}
  - {at: 14s, action: resume, link: orders-to-b, accept_target: true}
  - {at: 17s, action: look, link: orders-to-b, shows: {paused: "false", state: running}}
