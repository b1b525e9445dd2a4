# The final read sees the loss only because it waits until the restarted node has discarded the value.
format: linlab/system-scenario@1
replicas: 1
quietMs: 5000
clients:
  - operations:
      - operation: { kind: put, key: x, value: a }
        span: { fromMs: 0, toMs: 50 }
faults:
  - { kind: crash, target: 0, atMs: 200, forMs: 100 }
