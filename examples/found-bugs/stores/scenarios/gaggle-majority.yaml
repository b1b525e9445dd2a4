# One node of three is paused until the other two have passed the final checks. Node 3 is the hub.
format: linlab/system-scenario@1
replicas: 4
clients:
  - operations:
      - { operation: { kind: put, key: x, value: a }, span: { fromMs: 0, toMs: 50 } }
faults:
  - { kind: pause, target: 2, atMs: 100, forMs: 100, turn: 0 }
progressWithinMs: 3000
