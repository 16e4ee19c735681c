# yaml-language-server: $schema=../scenario.schema.json
description: >-
  All five servers lose power and start again at the same time. With the classic lifecycler, none is ready before the ring is
  complete, and they get their old tokens back.
pain: After a power failure, nodes start with an empty ring and say that they are ready.
nodes: 5
duration: 5m
config:
  ring:
    lifecycler: classic
    num_tokens: 64
    tokens_file_path: tokens
timeline:
  - at: 60s
    kill: all
    for: 30s
assert:
  - live nodes == 0 at 80s
  - ready nodes == 0 at 112s
  - members == 5 on all nodes within 90s after heal
  - ready nodes == 5 within 2m after heal
  - instances == 5 on all nodes
  - unhealthy instances == 0
  - lookups agree
