# A follower rejoins the cluster while clients write, and starts an election.
format: linlab/system-scenario@1
replicas: 3
seed: 1234964399
clients:
  - firstReplica: 0
    operations:
      - { operation: { kind: put, key: x, value: a }, span: { fromMs: 101 } }
      - { operation: { kind: get, key: x }, span: { fromMs: 12401 } }
      - { operation: { kind: put, key: x, value: b } }
  - firstReplica: 1
    operations:
      - { operation: { kind: put, key: x, value: c }, span: { fromMs: 101 } }
      - { operation: { kind: get, key: x }, span: { fromMs: 12401 } }
      - { operation: { kind: put, key: x, value: d } }
faults:
  - { kind: partition, shape: { kind: isolate, target: 1 }, connections: hold, atMs: 100, forMs: 12300 }
