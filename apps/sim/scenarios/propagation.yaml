# yaml-language-server: $schema=../scenario.schema.json
description: >-
  Random servers write small values, and the others see them in time. interop/stress/reality compares this with real
  processes.
pain: Nobody can say how long a change takes to reach all nodes.
nodes: 5
duration: 37s
network:
  latency: { distribution: uniform, min: 5ms, max: 15ms }
config:
  ring:
    heartbeat_period: 15s
    num_tokens: 8
# Not a simple fraction of the gossip interval, so that writes happen at every phase of the gossip rounds.
workload:
  every: 137ms
  from: 23s
  until: 33s
assert:
  - all views equal
  - lookups agree
  - cas failures == 0
  - deaths == 0
  - propagation p99 < 1s
