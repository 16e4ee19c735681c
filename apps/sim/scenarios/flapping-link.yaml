# yaml-language-server: $schema=../scenario.schema.json
description: >-
  For five minutes, the network of one server fails for four seconds and works for four seconds, in turn. The server
  is often suspected, but rarely declared dead.
pain: A link that fails again and again makes a member die and come back all the time, and the whole cluster gossips about it.
nodes: 8
duration: 7m
config:
  ring:
    num_tokens: 64
timeline:
  - at: 30s
    partition: [node-3, rest]
    for: 4s
    every: 8s
    times: 38
assert:
  - suspicions >= 1
  - deaths <= 2
  - all views equal within 30s after heal
  - open suspicions == 0
  - unhealthy instances == 0 after 30s
  - queued messages < 200
