# The first write fails. LevelDB acknowledges the others, but drops the last ones when it reopens.
format: linlab/system-scenario@1
replicas: 1
clients:
  - operations:
      - { afterMs: 100, operation: { kind: put, key: x, value: a } }
      - { afterMs: 300, operation: { kind: put, key: x, value: b } }
      - operation: { kind: put, key: x, value: c }
      - operation: { kind: put, key: x, value: d }
      - operation: { kind: put, key: x, value: e }
      - operation: { kind: put, key: x, value: f }
faults:
  - { kind: disk-full, target: 0, atMs: 50, forMs: 200 }
  - { kind: crash, target: 0, atMs: 1000, forMs: 100 }
