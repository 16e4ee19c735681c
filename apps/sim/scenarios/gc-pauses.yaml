# yaml-language-server: $schema=../scenario.schema.json
description: >-
  Every 25 seconds, a random server stops for twelve seconds, as in a long garbage collection. It is suspected, but
  rarely declared dead, and all writes arrive.
pain: Because of long garbage collections and CPU throttling, healthy nodes are declared dead.
nodes: 8
duration: 6m
config:
  ring:
    num_tokens: 64
workload:
  every: 2s
  from: 30s
  until: 330s
timeline:
  - at: 30s
    pause: random 1
    for: 12s
    every: 25s
    times: 12
assert:
  - suspicions >= 1
  - deaths <= 2
  - unhealthy instances == 0 after 30s
  - unseen writes == 0
  - all views equal within 20s after heal
  - open suspicions == 0
