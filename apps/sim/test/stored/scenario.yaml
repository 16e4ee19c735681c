# yaml-language-server: $schema=../scenario.schema.json
description: Two of six servers are partitioned for longer than the dead are remembered, and find back by themselves.
nodes: 6
duration: 8m
config:
  ring:
    num_tokens: 64
  memberlist:
    gossip_to_dead_nodes_time: 30s
network:
  latency: { distribution: lognormal, median: 0.5ms, sigma: 0.5 }
timeline:
  - at: 30s
    partition: [[node-0, node-1], rest]
    for: 4m
assert:
  - false deaths == 0
  - all views equal within 2m after heal
  - rejoins >= 1
  - members == 6 on all nodes at end
  - isolated nodes == 0
  - lookups agree
