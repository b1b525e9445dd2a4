# yaml-language-server: $schema=../../dist/schemas/scenario.schema.json
format: linlab/scenario@1
name: void-configuration
about: >-
  An isolated leader proposes a membership change, and its successor decides another change with the same number in an
  earlier slot. The next election needs the old leader's promise, which reports the obsolete change.
replicas: 3
clients:
  - operations:
      - { afterMs: 317, operation: { kind: put, key: x, value: "1" } }
  - operations:
      - { afterMs: 317, operation: { kind: put, key: x, value: "2" } }
  - operations:
      - { afterMs: 317, operation: { kind: put, key: x, value: "3" } }
  - operations:
      - { afterMs: 317, operation: { kind: put, key: x, value: "4" } }
  - operations:
      - { afterMs: 317, operation: { kind: put, key: x, value: "5" } }
  - operations:
      - { afterMs: 1312, operation: { kind: get, key: x } }
faults:
  - { kind: transfer, to: 0, atMs: 100, forMs: 100 }
  - { kind: partition, shape: { kind: isolate, target: 0 }, atMs: 312, forMs: 500 }
  - { kind: reconfigure, change: { kind: remove, replica: 2 }, atMs: 372, forMs: 10 }
  - { kind: drop, message: register, perMille: 1000, atMs: 362, forMs: 800 }
  - { kind: reconfigure, change: { kind: quorums, phase1: 3, phase2: 2 }, atMs: 912, forMs: 200 }
seed: 1918140862
progressWithinMs: 10000
progressBy: quorum
