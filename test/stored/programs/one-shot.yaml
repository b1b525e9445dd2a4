# The partition keeps the first write open, so the client skips the second. Only one read sees it.
format: linlab/system-scenario@1
replicas: 3
openWritesMax: 1
clients:
  - oneShot: true
    operations:
      - { afterMs: 50, operation: { kind: put, key: x, value: a } }
      - { afterMs: 100, operation: { kind: put, key: x, value: b } }
      - { afterMs: 150, operation: { kind: get, key: x } }
  - oneShot: true
    firstReplica: 2
    operations:
      - { afterMs: 200, operation: { kind: get, key: x } }
faults:
  - { kind: partition, shape: { kind: isolate, target: 2 }, connections: hold, atMs: 0, forMs: 400 }
