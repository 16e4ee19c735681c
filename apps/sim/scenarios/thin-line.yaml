# yaml-language-server: $schema=../scenario.schema.json
description: >-
  All servers have links of 20 kB per second and hold large values, so that a push/pull takes seconds. No live member
  is declared dead, and changes arrive. Only when gossip misses a node, which is rare, no push/pull repairs it in
  time.
pain: Large states do not get through in time, and the nodes silently differ.
nodes: 6
duration: 4m
network:
  bandwidth: 20kB/s
  latency: 5ms
config:
  memberlist:
    compression_enabled: false
  ring:
    num_tokens: 128
workload:
  every: 1s
  keys: 10
  value_bytes: 4kB
  from: 30s
  until: 200s
assert:
  - deaths == 0
  - unseen writes <= 5
  - propagation p99 < 5s
  - members == 6 on all nodes after 30s
  - lookups agree after 60s
