# The power loss skips the first write, which leaves only one sector unsynced.
format: linlab/system-scenario@1
replicas: 3
clients:
  - operations:
      - operation: { kind: put, key: x, value: a }
      - operation: { kind: put, key: y, value: b }
      - operation: { kind: put, key: z, value: c }
faults:
  - {
      kind: power-loss,
      target: 2,
      atMs: 0,
      forMs: 100,
      seed: 1,
      point: { call: write, sectorsMin: 2 },
    }
