# A shrunk finding. A series of partitions leaves two nodes that both act as the leader.
format: linlab/system-scenario@1
replicas: 3
seed: 340778004
clients:
  - { firstReplica: 0, operations: [] }
  - firstReplica: 1
    operations:
      - { afterMs: 18604, operation: { kind: put, key: y, value: '19.' } }
  - { firstReplica: 2, operations: [] }
  - { firstReplica: 0, operations: [] }
  - firstReplica: 1
    operations:
      - { afterMs: 34644, operation: { kind: get, key: y } }
  - firstReplica: 2
    operations:
      - { afterMs: 1740, operation: { kind: get, key: x } }
faults:
  - { kind: partition, shape: { kind: isolate, target: leader }, connections: reset, atMs: 2128, forMs: 20160 }
  - { kind: partition, shape: { kind: isolate, target: 2 }, connections: hold, atMs: 11988, forMs: 3750 }
  - { kind: partition, shape: { kind: isolate, target: leader }, connections: hold, atMs: 15738, forMs: 17880 }
  - { kind: partition, shape: { kind: isolate, target: leader }, connections: reset, atMs: 33328, forMs: 12720 }
progressWithinMs: 60000
pollMs: 6000
