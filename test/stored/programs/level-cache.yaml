# The two writes call back in another order than LevelDB applied them, which the restart reveals.
format: linlab/system-scenario@1
replicas: 1
seed: 1791119813
noise: { delayMsMax: 10, dropPerMille: 0, duplicatePerMille: 0, diskMsMax: 0 }
clients:
  - operations:
      - operation: { kind: put, key: x, value: '4.' }
      - operation: { kind: get, key: x }
  - operations:
      - operation: { kind: put, key: x, value: '26.' }
faults:
  - { kind: crash, target: 0, point: { nth: 2 }, atMs: 5, forMs: 100 }
