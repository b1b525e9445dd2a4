# The crash ends soon after another node serves, and the client stops before its last read.
format: linlab/system-scenario@1
replicas: 3
clients:
  - background: true
    firstReplica: 1
    operations:
      - { afterMs: 0, operation: { kind: put, key: x, value: a } }
      - { afterMs: 400, operation: { kind: get, key: x } }
      - { afterMs: 400, operation: { kind: get, key: x } }
      - { afterMs: 3000, operation: { kind: get, key: x } }
      - { afterMs: 3000, operation: { kind: get, key: x } }
faults:
  - { kind: crash, target: leader, atMs: 100, forMs: 10000, untilFailover: true }
