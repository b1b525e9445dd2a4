# yaml-language-server: $schema=../../dist/schemas/scenario.schema.json
format: linlab/scenario@1
name: idle-minute
about: >-
  A minute in which nobody asks for anything. The messages between replicas are counted exactly.
replicas: 3
clients:
  - operations:
      - { afterMs: 0, operation: { kind: put, key: x, value: a } }
      - { afterMs: 61000, operation: { kind: get, key: x } }
progressWithinMs: 5000
