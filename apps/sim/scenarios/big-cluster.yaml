# yaml-language-server: $schema=../scenario.schema.json
description: >-
  Three hundred members start within one second, which is more gossip than fits into one message. They all see each
  other, no live member is declared dead, and the crash of three is detected.
pain: With more than 127 or 255 members, packets are garbled and the cluster falls apart.
mode: membership
network:
  mode: tcp
  max_packet_bytes: 10MB
nodes: 300
duration: 3m
gossip:
  preset: dskit
timeline:
  - at: 60s
    kill: random 3
assert:
  - members == 300 on all nodes within 30s after 0s
  - false deaths == 0
  - false suspicions == 0
  - deaths >= 800
  - members == 297 on all nodes
  - errors logged == 0
