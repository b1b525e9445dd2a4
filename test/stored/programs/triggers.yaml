# A follower loses its copy once it has one, and receives a read when it is back.
format: linlab/system-scenario@1
replicas: 3
backgroundMs: 1000
clients:
  - operations:
      - { afterMs: 200, node: leader, operation: { kind: put, key: x, value: a } }
  - oneShot: true
    operations:
      - after: { event: ends, fault: outage, nth: 1 }
        node: event
        operation: { kind: get, key: x }
faults:
  - kind: power-loss
    id: outage
    target: follower
    after: { event: changes, field: x, to: a, nth: 1 }
    atMs: 100
    forMs: 300
    seed: 1
  - kind: partition
    shape: { kind: link, target: event, peer: 2 }
    after: { event: starts, fault: outage, nth: 1 }
    atMs: 0
    forMs: 100
  - kind: drop
    after: { event: ends, fault: outage, nth: 1 }
    only: { target: event, direction: out }
    connections: reset
    most: 1
    perMille: 1000
    atMs: 20
    forMs: 200
