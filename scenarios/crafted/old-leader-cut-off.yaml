# yaml-language-server: $schema=../../dist/schemas/scenario.schema.json
format: linlab/scenario@1
name: old-leader-cut-off
about: >-
  One client keeps sending requests to an isolated leader while the new leader serves another client. Reads must
  reflect the new leader's decisions, and not the writes that only the old leader accepted.
replicas: 3
clients:
  - operations:
      - { afterMs: 0, operation: { kind: put, key: x, value: a } }
      - { afterMs: 100, operation: { kind: put, key: x, value: b } }
      - { afterMs: 50, operation: { kind: get, key: x } }
  - firstReplica: 1
    operations:
      - { afterMs: 400, operation: { kind: get, key: x } }
      - { afterMs: 0, operation: { kind: append, key: x, value: c } }
      - { afterMs: 300, operation: { kind: get, key: x } }
faults:
  - { kind: partition, atMs: 60, forMs: 800, shape: { kind: isolate, target: leader } }
progressWithinMs: 5000
expected:
  { "system": "kvpaxos", "verdict": "linearizable", "signature": null, "traceHash": "8a588fd97a7e21aa", "protocolVersion": 17 }
