# yaml-language-server: $schema=../scenario.schema.json
description: >-
  Three regions are 40 to 120 ms apart, and one packet in twenty between them is lost. No live member is taken for
  dead, and changes still spread within seconds.
pain: Over WAN links with packet loss, healthy members are declared dead, and nobody knows how long a change takes.
nodes:
  - { count: 4, name: eu, zone: eu }
  - { count: 4, name: us, zone: us }
  - { count: 4, name: ap, zone: ap }
duration: 5m
network:
  zones:
    - from: eu
      to: us
      loss: 5%
      latency: { distribution: lognormal, median: 40ms, sigma: 0.3 }
    - from: eu
      to: ap
      loss: 5%
      latency: { distribution: lognormal, median: 120ms, sigma: 0.3 }
    - from: us
      to: ap
      loss: 5%
      latency: { distribution: exponential, min: 80ms, mean: 100ms }
config:
  ring:
    num_tokens: 32
workload:
  every: 1s
  from: 40s
  until: 280s
assert:
  - members == 12 on all nodes within 30s after 0s
  - deaths == 0
  - unseen writes == 0
  - propagation p99 < 3s
  - oldest heartbeat age < 12s after 40s
  - lookups agree
