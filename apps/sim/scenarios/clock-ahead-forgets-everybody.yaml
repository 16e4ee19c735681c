# yaml-language-server: $schema=../scenario.schema.json
description: >-
  The ring forgets dead instances by itself, and the clock of one server jumps a year ahead. It counts how long the
  heartbeats of others have not changed, not how old they are, so it forgets nobody and the ring stays complete.
pain: One skewed clock removes all other instances from the ring, and they cannot come back.
nodes: 5
duration: 6m
config:
  ring:
    lifecycler: basic
    num_tokens: 64
    heartbeat_timeout: 20s
timeline:
  - at: 60s
    clock_skew: { nodes: node-3, by: 8760h }
    for: 60s
assert:
  - instances == 5 on all nodes after 30s
  - members == 5 on all nodes after 30s
  - unhealthy instances == 0 at 3m
  - unhealthy instances == 0
  - lookups agree
