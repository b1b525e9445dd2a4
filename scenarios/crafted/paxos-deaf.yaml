# yaml-language-server: $schema=../../dist/schemas/scenario.schema.json
format: linlab/scenario@1
name: paxos-deaf
about: >-
  TestDeaf: r0 and r4 hear nobody, though they are heard. A value is agreed on by the other three; r0 learns it once
  it hears again and is asked for something, r4 after it.
replicas: 5
clients:
  - firstReplica: 1
    operations:
      - { afterMs: 300, operation: { kind: put, key: x, value: goodbye } }
  - firstReplica: 0
    operations:
      - { afterMs: 1200, operation: { kind: put, key: 'y', value: zero } }
  - firstReplica: 4
    operations:
      - { afterMs: 2200, operation: { kind: put, key: z, value: four } }
      - { afterMs: 300, operation: { kind: get, key: x } }
faults:
  - { kind: partition, atMs: 0, forMs: 1000, shape: { kind: one-way, target: 0, direction: in } }
  - { kind: partition, atMs: 0, forMs: 2000, shape: { kind: one-way, target: 4, direction: in } }
progressWithinMs: 5000
