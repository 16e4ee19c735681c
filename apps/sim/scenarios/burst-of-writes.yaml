# yaml-language-server: $schema=../scenario.schema.json
description: >-
  For ten seconds, all nodes together write three hundred values per second. The queues stay limited, every value
  arrives, and no member is declared dead.
pain: A burst of changes fills the gossip queues, drops messages and makes members look dead.
nodes: 10
duration: 90s
config:
  ring:
    num_tokens: 16
workload:
  every: 100ms
  keys: 50
  writers: 30
  value_bytes: 100
  from: 30s
  until: 40s
assert:
  - writes >= 2500
  - queued changes < 5000
  - queued changes < 10 at end
  - unseen writes == 0
  - cas failures == 0
  - deaths == 0
  - unhealthy instances == 0
