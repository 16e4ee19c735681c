# yaml-language-server: $schema=../scenario.schema.json
description: >-
  Six servers are updated one after the other, and each comes back at a new address, as pods do. No member is declared
  dead, the ring never has more than six instances, and every key has an owner all the time.
pain: After rolling updates, instances stay LEAVING forever, or the old pods are still in the ring.
nodes: 6
duration: 5m
config:
  ring:
    num_tokens: 64
    replication_factor: 3
workload:
  every: 1s
  from: 30s
  until: 270s
timeline:
  - at: 60s
    rolling_update: { pause: 20s }
assert:
  - deaths == 0
  - instances <= 6 on all nodes
  - lookups succeed after 30s
  - members == 6 on all nodes within 30s after heal
  - ready nodes == 6
  - unhealthy instances == 0
  - unseen writes == 0
  - lookups agree
