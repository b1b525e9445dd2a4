# yaml-language-server: $schema=../../dist/schemas/scenario.schema.json
format: linlab/scenario@1
name: everyone-crashes
about: >-
  All five replicas crash at once, twice. Writes are acknowledged before, between and after the crashes, and must be
  recovered from disk.
replicas: 5
clients:
  - operations:
      - { afterMs: 0, operation: { kind: put, key: x, value: a } }
      - { afterMs: 100, operation: { kind: append, key: x, value: b } }
      - { afterMs: 400, operation: { kind: append, key: x, value: c } }
      - { afterMs: 400, operation: { kind: get, key: x } }
  - operations:
      - { afterMs: 50, operation: { kind: cas, key: y, from: null, to: d } }
      - { afterMs: 500, operation: { kind: cas, key: y, from: d, to: e } }
      - { afterMs: 300, operation: { kind: get, key: y } }
faults:
  - { kind: crash, atMs: 200, forMs: 100, target: 0 }
  - { kind: crash, atMs: 200, forMs: 150, target: 1 }
  - { kind: crash, atMs: 200, forMs: 120, target: 2 }
  - { kind: crash, atMs: 200, forMs: 200, target: 3 }
  - { kind: crash, atMs: 200, forMs: 180, target: 4 }
  - { kind: crash, atMs: 900, forMs: 50, target: 0 }
  - { kind: crash, atMs: 900, forMs: 50, target: 1 }
  - { kind: crash, atMs: 900, forMs: 50, target: 2 }
  - { kind: crash, atMs: 900, forMs: 50, target: 3 }
  - { kind: crash, atMs: 900, forMs: 50, target: 4 }
progressWithinMs: 5000
expected:
  { "system": "kvpaxos", "verdict": "linearizable", "signature": null, "traceHash": "4faa7886da0d0b7c", "protocolVersion": 17 }
