# yaml-language-server: $schema=../scenario.schema.json
description: >-
  One of five servers crashes. The others detect it in time, and no live member is declared dead.
pain: It is not clear how long a dead node still gets traffic.
nodes: 5
duration: 3m
config:
  ring:
    num_tokens: 64
timeline:
  - at: 30s
    kill: node-3
  - at: 130s
    start: node-3
assert:
  - detection max < 60s
  - members == 4 on all nodes at 100s
  - false deaths == 0
  - all views equal within 20s after heal
  - members == 5 on all nodes at end
