# The node acknowledges the write while its disk hangs, and crashes before the disk has recovered.
format: linlab/system-scenario@1
replicas: 1
clients:
  - operations:
      - operation: { kind: put, key: x, value: a }
        span: { fromMs: 100, toMs: 150 }
faults:
  - { kind: pause, target: 0, diskMs: 1000, atMs: 0, forMs: 1000 }
  - { kind: crash, target: 0, atMs: 500, forMs: 100 }
