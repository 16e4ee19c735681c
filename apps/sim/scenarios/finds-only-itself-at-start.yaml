# yaml-language-server: $schema=../scenario.schema.json
description: >-
  At first, each server finds only itself in the DNS, as a headless service hides pods that are not ready. The servers
  wait, and do not form clusters of one.
pain: A node that finds only its own address believes that it is the whole cluster, and serves traffic alone.
nodes: 5
duration: 4m
config:
  ring:
    num_tokens: 64
timeline:
  - at: 0s
    dns: { fault: selfOnly }
    for: 12s
assert:
  - isolated nodes == 5 at 11s
  - ready nodes == 0 before 12s
  - members == 5 on all nodes within 75s after heal
  - all views equal after 90s
  - ready nodes == 5 at 2m
  - lookups agree after 2m
