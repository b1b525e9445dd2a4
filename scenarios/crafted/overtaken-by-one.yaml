# yaml-language-server: $schema=../../dist/schemas/scenario.schema.json
format: linlab/scenario@1
name: overtaken-by-one
about: >-
  A partitioned leader is replaced without noticing. Its successor decides only the slot that the old leader would use
  next. The old leader learns of this through a delayed catch-up response.
replicas: 3
cluster: { settings: { electionJitterMs: 60 } }
clients:
  - operations:
      - { afterMs: 345, operation: { kind: put, key: x, value: "1" } }
  - operations:
      - { afterMs: 1245, operation: { kind: get, key: x } }
faults:
  - { kind: transfer, to: 0, atMs: 100, forMs: 100 }
  - {
      kind: drop,
      message: accept,
      perMille: 1000,
      atMs: 345,
      forMs: 90,
      links: [ { from: 0, to: 1 }, { from: 2, to: 1 } ]
    }
  - {
      kind: delay,
      message: catch-up,
      perMille: 1000,
      steady: true,
      links: [ { from: 1, to: 0 }, { from: 1, to: 2 } ],
      maxMs: 480,
      atMs: 345,
      forMs: 200
    }
  - { kind: transfer, to: 1, atMs: 445, forMs: 50 }
  - { kind: drop, perMille: 1000, links: [ { from: 1, to: 0 }, { from: 1, to: 2 } ], atMs: 545, forMs: 600 }
  - {
      kind: drop,
      message: prepare,
      perMille: 1000,
      atMs: 545,
      forMs: 600,
      links: [ { from: 0, to: 1 }, { from: 2, to: 1 } ]
    }
  - {
      kind: drop,
      message: accept,
      perMille: 1000,
      atMs: 545,
      forMs: 600,
      links: [ { from: 0, to: 1 }, { from: 2, to: 1 } ]
    }
  - {
      kind: drop,
      message: heartbeat,
      perMille: 1000,
      atMs: 545,
      forMs: 600,
      links: [ { from: 0, to: 1 }, { from: 2, to: 1 } ]
    }
seed: 1298272895
progressWithinMs: 10000
progressBy: quorum
