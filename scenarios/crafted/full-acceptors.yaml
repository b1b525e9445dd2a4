# yaml-language-server: $schema=../../dist/schemas/scenario.schema.json
format: linlab/scenario@1
name: full-acceptors
about: >-
  One value fills the acceptors to capacity. Their acknowledgments are lost, so the leader resends proposals that they
  already hold.
replicas: 3
cluster: { settings: { batchUnits: 64 } }
clients:
  - operations:
      - { afterMs: 332, operation: { kind: put, key: x, value: "1" } }
      - {
          afterMs: 332,
          operation:
            {
              kind: put,
              key: x,
              value: 0-------------------------------------------------------------------------------------------------------------------------------------------------------------------------------------------------------------------------------------------------------------------------------------------------------------------------------------------------------------------------------------------------------------------------------------------------------------------------------------------------------------------------------------------------------------------------------------------------------------------------------------------------------------------------------------------------------------------------------
            }
        }
      - { afterMs: 332, operation: { kind: get, key: x } }
faults:
  - { kind: transfer, to: 0, atMs: 100, forMs: 100 }
  - { kind: drop, message: accepted, perMille: 1000, atMs: 322, forMs: 100, after: { event: answers, nth: 1 } }
seed: 1971100732
progressWithinMs: 10000
progressBy: quorum
