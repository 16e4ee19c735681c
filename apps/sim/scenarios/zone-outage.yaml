# yaml-language-server: $schema=../scenario.schema.json
description: >-
  One of three availability zones loses power for two minutes. The ring has one replica in each zone, so that every
  key keeps a quorum, and the zone comes back without help.
pain: The loss of one zone stops the whole service.
nodes:
  - { count: 3, name: a, zone: a }
  - { count: 3, name: b, zone: b }
  - { count: 3, name: c, zone: c }
duration: 6m
network:
  zones:
    - { from: a, to: b, latency: 2ms }
    - { from: a, to: c, latency: 2ms }
    - { from: b, to: c, latency: 2ms }
config:
  ring:
    lifecycler: classic
    num_tokens: 64
    replication_factor: 3
    zone_awareness_enabled: true
    heartbeat_timeout: 30s
timeline:
  - at: 60s
    kill: zone b
    for: 2m
assert:
  - members == 6 on all nodes at 175s
  - unhealthy instances == 3 at 150s
  - lookups succeed after 30s
  - members == 9 on all nodes within 60s after heal
  - unhealthy instances == 0
  - false deaths == 0
  - lookups agree
