# All nodes lose power just after an acknowledged write.
format: linlab/system-scenario@1
replicas: 3
clients:
  - operations:
      - { operation: { kind: put, key: x, value: a }, span: { fromMs: 50, toMs: 90 } }
faults:
  - { kind: tear, target: 0, atMs: 100, forMs: 100, seed: 1 }
  - { kind: tear, target: 1, atMs: 100, forMs: 100, seed: 1 }
  - { kind: tear, target: 2, atMs: 100, forMs: 100, seed: 1 }
