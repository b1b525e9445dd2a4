# yaml-language-server: $schema=../../dist/schemas/scenario.schema.json
format: linlab/scenario@1
name: old-copy
about: >-
  Somebody puts a copy of r1's folder in its place that was made when the cluster began. The others have heard more
  from it since: it follows in another life, and gets its vote back, before r2 goes down.
replicas: 3
cluster: { settings: { snapshotEverySlots: 4, keepSlots: 2 } }
clients:
  - operations:
      - { afterMs: 0, operation: { kind: put, key: x, value: a } }
      - { afterMs: 50, operation: { kind: append, key: x, value: b } }
      - { afterMs: 50, operation: { kind: append, key: x, value: c } }
      - { afterMs: 50, operation: { kind: append, key: x, value: d } }
      - { afterMs: 600, operation: { kind: append, key: x, value: e } }
      - { afterMs: 300, operation: { kind: get, key: x } }
faults:
  - { kind: wipe, target: 1, old: true, atMs: 250, forMs: 50 }
  - { kind: crash, target: 2, atMs: 900, forMs: 600 }
progressWithinMs: 5000
