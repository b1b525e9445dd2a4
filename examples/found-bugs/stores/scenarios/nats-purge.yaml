# All nodes are killed after a purge. The final reads should return "b", but return the purged "a".
format: linlab/system-scenario@1
replicas: 3
clients:
  - operations:
      - { operation: { kind: add, key: x, value: a } }
      - { operation: { kind: add, key: x, value: b } }
      - { operation: { kind: trim, key: x } }
      - { operation: { kind: add, key: x, value: c }, span: { fromMs: 0, toMs: 1000 } }
faults:
  - { kind: crash, target: 0, atMs: 2000, forMs: 50 }
  - { kind: crash, target: 1, atMs: 2000, forMs: 50 }
  - { kind: crash, target: 2, atMs: 2000, forMs: 50 }
