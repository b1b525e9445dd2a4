# The damaged node returns a value with a flipped bit.
format: linlab/system-scenario@1
replicas: 3
clients:
  - firstReplica: 2
    operations:
      - operation: { kind: put, key: x, value: an-acknowledged-value }
        span: { fromMs: 0, toMs: 50 }
      - operation: { kind: get, key: x }
        span: { fromMs: 500 }
faults:
  - { kind: damage, target: 2, atMs: 100, forMs: 100, valueFile: 0 }
