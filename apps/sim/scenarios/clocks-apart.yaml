# yaml-language-server: $schema=../scenario.schema.json
description: >-
  The clocks of the servers differ by up to forty seconds, and one of them jumps back. No instance becomes unhealthy,
  and the writes of all servers arrive.
pain: Clock skew makes healthy instances look dead, or lets old values win.
nodes: 5
duration: 4m
config:
  ring:
    num_tokens: 64
workload:
  every: 1s
  from: 30s
  until: 220s
timeline:
  - at: 0s
    clock_skew: { nodes: node-1, by: 20s }
    for: 2m
  - at: 0s
    clock_skew: { nodes: node-2, by: -20s }
  - at: 2m
    clock_skew: { nodes: node-1, by: -15s }
assert:
  - unhealthy instances == 0 after 30s
  - lookups agree after 30s
  - cas failures == 0
  - unseen writes == 0
  - lost writes == 0
  - propagation p99 < 2s
  - deaths == 0
