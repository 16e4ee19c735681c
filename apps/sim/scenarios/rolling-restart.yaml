# yaml-language-server: $schema=../scenario.schema.json
description: >-
  Six servers are restarted one after the other, at the same addresses. Meanwhile they stay in the ring with their
  tokens, so that no key changes its owner permanently.
pain: Every restart removes instances from the ring, and moves keys to others and back.
nodes: 6
duration: 4m
config:
  ring:
    num_tokens: 64
    replication_factor: 3
    tokens_file_path: tokens
    unregister_on_shutdown: false
timeline:
  - at: 60s
    rolling_update: { address: same, down_for: 3s, pause: 15s }
assert:
  - deaths == 0
  - instances == 6 on all nodes after 30s
  - unhealthy instances == 0 after 30s
  - lookups agree
  - ready nodes == 6
