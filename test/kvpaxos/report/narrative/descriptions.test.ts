// Tests the one-line descriptions of faults, overrides, operations and cluster settings.

import { describe, expect, it } from 'vitest';
import type { Fault, PartitionShape } from '../../../../src/lab/faults/fault.ts';
import {
  describeClusterPlan,
  describeConfiguration,
  describeDisk,
} from '../../../../src/kvpaxos/report/narrative/cluster-descriptions.ts';
import {
  describeFault,
  describeNoise,
  describeOverride,
} from '../../../../src/lab/narrative/descriptions.ts';
import {
  describeFaultEffect,
  describeOperation,
  describeOperationResult,
  describeFaultDuration,
} from '../../../../src/kvpaxos/report/narrative/descriptions.ts';

import { firstConfiguration } from '../../../../src/kvpaxos/protocol/configuration.ts';
import { replicaId } from '../../../../src/kvpaxos/protocol/ids.ts';
import { STORE_WORDING } from '../../../../src/kvpaxos/report/narrative/descriptions.ts';

const timing = { atMs: 10, forMs: 20 };
const describePartition = (shape: PartitionShape): string =>
  describeFault(STORE_WORDING, { kind: 'partition', shape, ...timing });

describe('narrative descriptions', () => {
  it('describes every partition shape', () => {
    expect([
      describePartition({ kind: 'groups', groups: [[0, 1], [2]] }),
      describePartition({ kind: 'groups', groups: [[0, 1]] }),
      describePartition({ kind: 'groups', groups: [] }),
      describePartition({ kind: 'isolate', target: 'leader' }),
      describePartition({ kind: 'ring' }),
      describePartition({ kind: 'bridge', bridge: 1 }),
      describePartition({ kind: 'one-way', target: 2, direction: 'in' }),
      describePartition({ kind: 'one-way', target: 2, direction: 'out' }),
    ]).toStrictEqual([
      'the replicas are partitioned: r0 and r1 | r2, from 10 to 30 ms',
      'the replicas are partitioned: r0 and r1 | all others isolated, from 10 to 30 ms',
      'all replicas are isolated from each other, from 10 to 30 ms',
      'the leader is isolated from the other replicas, from 10 to 30 ms',
      'the replicas form a ring and can reach only their neighbors, from 10 to 30 ms',
      'two halves are connected only through r1, from 10 to 30 ms',
      'r2 can send to its peers but cannot receive from them, from 10 to 30 ms',
      'r2 can receive from its peers but cannot send to them, from 10 to 30 ms',
    ]);
  });

  it('names both sides of a bridge partition when there are only three replicas', () => {
    const bridge = { kind: 'partition', shape: { kind: 'bridge', bridge: 4 }, ...timing } as const;
    expect(describeFaultEffect(bridge, '', 3)).toBe('r0 and r2 are connected only through r1');
    expect(describeFaultEffect(bridge, '', 5)).toBe('two halves are connected only through r4');
  });

  it('describes the duration of a fault and the retry period of an operator request', () => {
    expect(describeFaultDuration({ kind: 'crash', target: 0, ...timing })).toBe(', for 20 ms');
    expect(describeFaultDuration({ kind: 'transfer', to: 2, ...timing })).toBe(
      ' (tries for 20 ms)',
    );
  });

  it('describes process, disk, operator and message faults', () => {
    const links = [{ from: 0, to: 1 }];
    const faults: Fault[] = [
      { kind: 'crash', target: 'leader', ...timing },
      { kind: 'tear', target: 0, ...timing },
      { kind: 'damage', target: 0, ...timing },
      { kind: 'wipe', target: 0, ...timing },
      { kind: 'disk-full', target: 'leader', ...timing },
      { kind: 'disk-full', target: 1, io: true, ...timing },
      { kind: 'upgrade', target: 2, ...timing },
      { kind: 'reconfigure', change: { kind: 'add', replica: 3 }, ...timing },
      { kind: 'reconfigure', change: { kind: 'remove', replica: 1 }, ...timing },
      { kind: 'reconfigure', change: { kind: 'replace', remove: 1, add: 3 }, ...timing },
      { kind: 'reconfigure', change: { kind: 'set', voters: [0, 1, 3] }, ...timing },
      { kind: 'reconfigure', change: { kind: 'quorums', phase1: 3, phase2: 1 }, ...timing },
      { kind: 'transfer', to: 2, ...timing },
      { kind: 'pause', target: 1, ...timing },
      { kind: 'drop', perMille: 1000, ...timing },
      { kind: 'delay', maxMs: 5, perMille: 15, links, ...timing },
      { kind: 'duplicate', maxMs: 5, perMille: 500, ...timing },
      { kind: 'reorder', maxMs: 5, perMille: 500, links: [], ...timing },
      {
        kind: 'drop',
        message: 'accept',
        perMille: 1000,
        most: 1,
        ...timing,
        only: { target: 'old-leader', direction: 'in' },
      },
      {
        kind: 'duplicate',
        maxMs: 5,
        perMille: 1000,
        most: 2,
        ...timing,
        only: { target: 1, direction: 'out' },
      },
      {
        kind: 'delay',
        maxMs: 5,
        perMille: 20,
        most: 3,
        links,
        ...timing,
        only: { target: 'leader', direction: 'out' },
      },
    ];
    expect(faults.map((fault) => describeFault(STORE_WORDING, fault))).toStrictEqual([
      'the leader crashes, from 10 to 30 ms',
      'r0 loses power, and each unsynced write may be kept, lost or torn, from 10 to 30 ms',
      'r0 crashes, and sectors of its disk are corrupted if the cluster can tolerate it, from 10 to 30 ms',
      'r0 crashes and gets an empty disk if the cluster can tolerate it, from 10 to 30 ms',
      'every write to the disk of the leader fails, from 10 to 30 ms',
      'every write to the disk of r1 fails with an I/O error and may be kept, lost or torn, from 10 to 30 ms',
      'r2 goes down for an upgrade to the newest format, from 10 to 30 ms',
      'an operator requests that r3 become a voter, from 10 to 30 ms',
      'an operator requests that r1 be removed as a voter, from 10 to 30 ms',
      'an operator requests that r3 replace r1 as a voter, from 10 to 30 ms',
      'an operator requests that the voters be set to r0, r1 and r3, from 10 to 30 ms',
      'an operator requests phase 1/phase 2 quorums of 3/1, from 10 to 30 ms',
      'an operator requests a leadership transfer to r2, from 10 to 30 ms',
      'r1 is paused, from 10 to 30 ms',
      'all messages on every link are lost, from 10 to 30 ms',
      '1.5 % of messages from r0 to r1 are up to 5 ms late, from 10 to 30 ms',
      '50 % of messages on every link arrive twice, up to 5 ms apart, from 10 to 30 ms',
      '50 % of messages on no link are reordered within a 5 ms window, from 10 to 30 ms',
      'the next accept message to the previous leader is lost, from 10 to 30 ms',
      'the next 2 messages from r1 arrive twice, up to 5 ms apart, from 10 to 30 ms',
      '2 % of messages from r0 to r1 (only those from the leader), at most 3, are up to 5 ms late, from 10 to 30 ms',
    ]);
  });

  it('describes every kind of override', () => {
    const address = { from: 'r0', to: 'r2', message: 'accept', about: '1.0 #3' };
    expect([
      describeOverride({ kind: 'drop', ...address, occurrence: 0 }),
      describeOverride({ kind: 'delay', ms: 40, ...address, occurrence: 10 }),
      describeOverride({ kind: 'duplicate', ms: 40, ...address, occurrence: 21 }),
      describeOverride({ kind: 'duplicate', ms: 0, ...address, occurrence: 0 }),
      describeOverride({ kind: 'slow-sync', replica: 1, sync: 1, ms: 9 }),
      describeOverride({ kind: 'election-jitter', replica: 1, timeout: 4, ms: 9 }),
    ]).toStrictEqual([
      'the first accept 1.0 #3 from r0 to r2 is lost',
      'the 11th accept 1.0 #3 from r0 to r2 is 40 ms late',
      'the 22nd accept 1.0 #3 from r0 to r2 arrives again 40 ms later',
      'the first accept 1.0 #3 from r0 to r2 arrives again at once',
      'the second disk sync of r1 takes 9 ms longer',
      'the 5th election timeout of r1 gets a jitter of 9 ms',
    ]);
  });

  it.each([
    [{ kind: 'get', key: 'x' }, null, 'get x', 'x is absent'],
    [{ kind: 'get', key: 'x' }, '', 'get x', 'x is ""'],
    [{ kind: 'put', key: 'a key', value: '1' }, null, 'put "a key" = "1"', 'ok'],
    [{ kind: 'append', key: 'x', value: '1' }, null, 'append "1" to x', 'ok'],
    [{ kind: 'delete', key: 'x' }, null, 'delete x', 'ok'],
    [{ kind: 'cas', key: 'x', from: null, to: '1' }, true, 'cas x from absent to "1"', 'done'],
    [
      { kind: 'cas', key: 'x', from: '1', to: '2' },
      false,
      'cas x from "1" to "2"',
      'not done, x is not "1"',
    ],
  ] as const)('describes %j and its result %j', (operation, output, invocation, result) => {
    expect(describeOperation(operation)).toBe(invocation);
    expect(describeOperationResult(operation, output)).toBe(result);
  });

  it('escapes terminal control characters and truncates long values', () => {
    expect(describeOperation({ kind: 'put', key: '\u001b[2J', value: '\u202e\u009bx' })).toBe(
      'put "\\u001b[2J" = "\\u202e\\u009bx"',
    );
    expect(describeOperation({ kind: 'put', key: 'x', value: 'y'.repeat(1000) })).toBe(
      `put x = "${'y'.repeat(40)}"… (1000 characters)`,
    );
  });

  it('describes random network noise', () => {
    const zeroNoise = { delayMsMax: 0, dropPerMille: 0, duplicatePerMille: 0, diskMsMax: 0 };
    expect(describeNoise(null)).toBe('no random network noise');
    expect(describeNoise(zeroNoise)).toBe('election timeouts vary');
    expect(describeNoise({ ...zeroNoise, delayMsMax: 20, dropPerMille: 25 })).toBe(
      'messages are up to 20 ms late, 2.5 % of messages are lost and election timeouts vary',
    );
  });

  it('describes only the cluster settings that a scenario specifies', () => {
    expect(describeClusterPlan({})).toStrictEqual([]);
    expect(
      describeClusterPlan({
        spares: 1,
        settings: { reads: 'lease', snapshotEverySlots: 6 },
        quorums: { phase1: 3, phase2: 2 },
        clocksPerMille: [0, 50, -50],
        software: 1,
      }),
    ).toStrictEqual([
      'reads rely on leases',
      'settings: snapshotEverySlots 6',
      'quorum sizes are 3 for phase 1 and 2 for phase 2',
      'the clock of r1 is fast by 5 %, that of r2 slow by 5 %',
      'the software reads formats up to 1',
    ]);
  });

  it('describes the voters, quorum sizes and format of a configuration', () => {
    const configuration = firstConfiguration([replicaId(0), replicaId(1), replicaId(2)]);
    const [first, ...others] = configuration.voters;
    const rejoinedVoter = { replica: first?.replica ?? replicaId(0), life: 4 };
    expect(describeConfiguration(configuration)).toBe('r0, r1 and r2 vote');
    expect(describeConfiguration({ ...configuration, voters: [rejoinedVoter, ...others] })).toBe(
      'r0 (generation 4), r1 and r2 vote',
    );
    expect(describeConfiguration({ ...configuration, phase1: 3, format: 1 })).toBe(
      'r0, r1 and r2 vote; quorum sizes are 3 for phase 1 and 2 for phase 2; all replicas write format 1',
    );
  });

  it('describes the state of a disk at restart', () => {
    const snapshot = { header: { slot: 8 } };
    const disk = { records: [{ kind: 'identity' }], snapshot, compactedTo: 4, isDoubtful: false };
    const lostAcceptance = { kind: 'lost-acceptance' };
    expect([
      describeDisk(disk),
      describeDisk({ ...disk, isDoubtful: true }),
      describeDisk({ ...disk, records: [], snapshot: null }),
      describeDisk({ ...disk, records: [lostAcceptance] }),
      describeDisk({ ...disk, records: [lostAcceptance, lostAcceptance], snapshot: null }),
      describeDisk({ ...disk, compactedTo: 9 }),
    ]).toStrictEqual([
      'from its disk',
      'from its disk, which has lost an unknown amount of synced data',
      'with an empty disk',
      'from its disk, which has lost the command of 1 acceptance',
      'from its disk, which has lost the commands of 2 acceptances and its snapshot',
      'from its disk, which has lost its snapshot',
    ]);
  });
});
