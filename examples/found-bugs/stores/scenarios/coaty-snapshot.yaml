# n2 misses enough writes to need a snapshot, and crashes after it has replaced its first file.
# Node 3 is the broker.
format: linlab/system-scenario@1
replicas: 4
clients:
  - firstReplica: 0
    operations:
      - { afterMs: 100, operation: { kind: put, key: x, value: v0 } }
      - { operation: { kind: put, key: x, value: v1 } }
      - { operation: { kind: put, key: x, value: v2 } }
      - { operation: { kind: put, key: x, value: v3 } }
      - { operation: { kind: put, key: x, value: v4 } }
      - { operation: { kind: put, key: x, value: v5 } }
      - { operation: { kind: put, key: x, value: v6 } }
      - { operation: { kind: put, key: x, value: v7 } }
      - { operation: { kind: put, key: x, value: v8 } }
      - { operation: { kind: put, key: x, value: v9 } }
      - { operation: { kind: put, key: x, value: v10 } }
      - { operation: { kind: put, key: x, value: v11 } }
      - { operation: { kind: put, key: x, value: v12 } }
      - { operation: { kind: put, key: x, value: v13 } }
      - { operation: { kind: put, key: x, value: v14 } }
      - { operation: { kind: put, key: x, value: v15 } }
      - { operation: { kind: put, key: x, value: v16 } }
      - { operation: { kind: put, key: x, value: v17 } }
      - { operation: { kind: put, key: x, value: v18 } }
      - { operation: { kind: put, key: x, value: v19 } }
      - { operation: { kind: get, key: x }, span: { fromMs: 3000 } }
faults:
  - { kind: partition, shape: { kind: isolate, target: 2 }, connections: reset, atMs: 50, forMs: 700 }
  - { kind: crash, target: 2, atMs: 751, forMs: 100, point: { call: rename, nth: 1 } }
progressWithinMs: 30000
