# yaml-language-server: $schema=../scenario.schema.json
description: >-
  For three minutes, four of forty members are so slow that each message to or from them takes 2.5 s. They notice that
  they are slow, and suspect healthy members only a fifth as often as without Lifeguard. Hardly any live member is
  declared dead.
pain: One overloaded node suspects healthy ones, and members come and go in the whole cluster.
mode: membership
nodes: 40
duration: 5m
gossip:
  preset: lan
timeline:
  - at: 30s
    link: { nodes: [node-0, node-1, node-2, node-3], latency: 2500ms }
    for: 3m
assert:
  - false suspicions < 8000
  - false deaths < 10
  - all views equal within 60s after heal
  - open suspicions == 0
