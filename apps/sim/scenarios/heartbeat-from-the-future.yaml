# yaml-language-server: $schema=../scenario.schema.json
description: >-
  The clock of a server jumps a year ahead, and then the server crashes. Its entry has a time in the future, but
  becomes unhealthy after the timeout like any other, and can be forgotten.
pain: A dead instance with a heartbeat in the far future looks healthy forever, and cannot be removed.
nodes: 5
duration: 6m
config:
  ring:
    num_tokens: 64
timeline:
  - at: 60s
    clock_skew: { nodes: node-3, by: 8760h }
  - at: 90s
    kill: node-3
  - at: 4m
    forget: { instances: node-3 }
assert:
  - unhealthy instances == 0 before 55s
  - unhealthy instances == 1 at 3m
  - instances == 5 on all nodes at 3m
  - instances == 4 on all nodes within 10s after 4m
  - instances == 4 on all nodes after 250s
  - unhealthy instances == 0
  - false deaths == 0
