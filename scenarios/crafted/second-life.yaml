# yaml-language-server: $schema=../../dist/schemas/scenario.schema.json
format: linlab/scenario@1
name: second-life
about: >-
  r2 is restored from an old copy of its disk and rejoins as a new acceptor. The cluster then shrinks to two voters,
  so that every quorum needs r2, and r2 restarts.
replicas: 3
clients:
  - operations:
      - { afterMs: 827, operation: { kind: put, key: x, value: "1" } }
      - { afterMs: 827, operation: { kind: put, key: x, value: "2" } }
      - { afterMs: 827, operation: { kind: get, key: x } }
faults:
  - { kind: transfer, to: 0, atMs: 100, forMs: 100 }
  - { kind: wipe, old: true, target: 2, atMs: 327, forMs: 20 }
  - { kind: reconfigure, change: { kind: set, voters: [ 0, 2 ] }, atMs: 1227, forMs: 400 }
  - { kind: crash, target: 2, atMs: 1727, forMs: 20 }
seed: 575768627
progressWithinMs: 10000
