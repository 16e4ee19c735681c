# yaml-language-server: $schema=../scenario.schema.json
description: >-
  Two of five servers are lost in a ring with three replicas, so that some keys have no quorum. An operator forgets
  both on the page of one node, and then every node serves every key again.
pain: Writes fail although the dead nodes were replaced, and it is not clear whether all nodes forget them.
nodes: 5
duration: 5m
config:
  ring:
    lifecycler: classic
    num_tokens: 64
    replication_factor: 3
    heartbeat_timeout: 30s
timeline:
  - at: 60s
    kill: [node-2, node-3]
  - at: 3m
    forget: { instances: [node-2, node-3], by: node-4 }
assert:
  - lookups succeed at 55s
  - unhealthy instances == 2 at 2m
  - instances == 3 on all nodes within 10s after 3m
  - instances == 3 on all nodes after 190s
  - unhealthy instances == 0
  - lookups succeed
  - lookups agree
