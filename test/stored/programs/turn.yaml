# The other nodes cannot write during the turn of the crashed one.
format: linlab/system-scenario@1
replicas: 3
progressWithinMs: 1000
clients:
  - operations:
      - operation: { kind: put, key: x, value: a }
faults:
  - { kind: crash, target: 2, atMs: 0, forMs: 100, turn: 1 }
