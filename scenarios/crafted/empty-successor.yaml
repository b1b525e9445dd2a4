# yaml-language-server: $schema=../../dist/schemas/scenario.schema.json
format: linlab/scenario@1
name: empty-successor
about: >-
  The leader transfers leadership to r1 without knowing that r1 has just lost its disk.
replicas: 3
clients:
  - operations:
      - { afterMs: 200, operation: { kind: put, key: x, value: "1" } }
      - { afterMs: 200, operation: { kind: put, key: x, value: "2" } }
      - { afterMs: 200, operation: { kind: put, key: x, value: "3" } }
      - { afterMs: 200, operation: { kind: get, key: x } }
faults:
  - { kind: transfer, to: 0, atMs: 100, forMs: 100 }
  - { kind: wipe, target: 1, atMs: 348, forMs: 10 }
  - { kind: drop, message: snapshot, perMille: 1000, atMs: 348, forMs: 300 }
  - { kind: transfer, to: 1, atMs: 468, forMs: 50 }
seed: 224333698
progressWithinMs: 10000
