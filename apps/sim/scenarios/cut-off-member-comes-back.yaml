# yaml-language-server: $schema=../scenario.schema.json
description: >-
  One of six servers is partitioned for eight minutes, much longer than the others remember a dead member. When it is
  reachable again, it rejoins by itself, and all members see each other.
pain: A node that was partitioned stays alone until somebody restarts it, and nothing reports it.
nodes: 6
duration: 12m
config:
  ring:
    num_tokens: 64
timeline:
  - at: 30s
    partition: [node-5, rest]
    for: 8m
assert:
  - isolated nodes == 1 at 8m20s
  - members == 6 on all nodes within 2m after heal
  - all views equal after 11m
  - isolated nodes == 0
  - rejoins >= 1
  - false deaths == 0
  - unhealthy instances == 0
  - lookups agree
