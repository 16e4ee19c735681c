# yaml-language-server: $schema=../scenario.schema.json
description: >-
  Eight of twelve servers leave at the same time. They disappear from the ring and the cluster at once, and no member
  is declared dead.
pain: After scaling down, the ring is full of unhealthy instances, and reads fail.
nodes: 12
duration: 4m
config:
  ring:
    num_tokens: 64
    replication_factor: 3
timeline:
  - at: 60s
    scale: { remove: 8 }
assert:
  - members == 4 on all nodes within 15s after heal
  - instances == 4 on all nodes within 15s after heal
  - deaths == 0
  - unhealthy instances == 0
  - lookups succeed
  - lookups agree
