# A node with two pending proposals is isolated, so it resends both. Node 3 is the broker.
format: linlab/system-scenario@1
replicas: 4
clients:
  - firstReplica: 2
    operations:
      - { afterMs: 200, operation: { kind: append, key: x, value: a } }
  - firstReplica: 2
    operations:
      - { afterMs: 200, operation: { kind: get, key: x } }
faults:
  - { kind: partition, shape: { kind: isolate, target: 2 }, connections: hold, atMs: 100, forMs: 3500 }
