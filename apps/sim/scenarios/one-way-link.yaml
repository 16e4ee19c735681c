# yaml-language-server: $schema=../scenario.schema.json
description: >-
  No datagram of one server reaches another one any more, while the reverse direction and all other links work. Other
  members probe for the two, so that no member is declared dead, and writes still arrive everywhere.
pain: A firewall rule blocks one direction between two nodes, and they declare each other dead.
nodes: 6
duration: 4m
network:
  mode: datagram # TCP needs both directions
config:
  ring:
    num_tokens: 64
workload:
  every: 1s
  from: 40s
  until: 200s
timeline:
  - at: 30s
    block: { from: node-0, to: node-1 }
    for: 3m
assert:
  - suspicions == 0
  - deaths == 0
  - members == 6 on all nodes after 20s
  - unhealthy instances == 0 after 30s
  - unseen writes == 0
  - lookups agree after 60s
