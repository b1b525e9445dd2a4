// A voter must honor a lease that it has acknowledged, whatever happens to its memory or its disk.

import { describe, expect, it } from 'vitest';
import { ballotAbove } from '../../../src/kvpaxos/paxos/proposer.ts';
import { CORRECT_RULES } from '../../../src/kvpaxos/paxos/rules.ts';
import { NO_OP } from '../../../src/kvpaxos/protocol/command.ts';
import { firstConfiguration } from '../../../src/kvpaxos/protocol/configuration.ts';
import { replicaId, slotAt } from '../../../src/kvpaxos/protocol/ids.ts';
import type { PeerMessage } from '../../../src/kvpaxos/protocol/message.ts';
import type { DiskContents } from '../../../src/kvpaxos/protocol/record.ts';
import { DEFAULT_SETTINGS } from '../../../src/kvpaxos/protocol/settings.ts';
import { initialRecords, initialSnapshot } from '../../../src/kvpaxos/replica/bootstrap.ts';
import type { Effect } from '../../../src/kvpaxos/replica/io.ts';
import type { Replica } from '../../../src/kvpaxos/replica/replica.ts';
import { newReplica } from '../../../src/kvpaxos/replica/replica.ts';
import { step } from '../../../src/kvpaxos/replica/step.ts';
import { fireTimer, replicaOf, smallCluster, startEmpty, isolate } from './small-cluster.ts';

const [LEADER, RIVAL, VOTER] = [replicaId(0), replicaId(1), replicaId(2)];
const VOTERS = [LEADER, RIVAL, VOTER];
const SETTINGS = { ...DEFAULT_SETTINGS, reads: 'lease', leaseMs: 1000 } as const;
const SNAPSHOT = initialSnapshot(firstConfiguration(VOTERS, undefined, undefined, SETTINGS));
const UNUSED_DISK: DiskContents = {
  records: initialRecords(VOTER),
  snapshot: SNAPSHOT,
  compactedTo: slotAt(0),
  isDoubtful: false,
};

const ballot = ballotAbove(0, LEADER);
const HEARTBEAT: PeerMessage = {
  kind: 'heartbeat',
  ballot,
  round: 1,
  decidedUpTo: slotAt(0),
  leaseMs: SETTINGS.leaseMs,
};

function accept(slot: number): PeerMessage {
  const entries = [{ slot: slotAt(slot), command: NO_OP }];
  return { kind: 'accept', ballot, entries, decidedUpTo: slotAt(0) };
}

function start(disk: DiskContents, options: { mayBeRestored?: true } = {}): Replica {
  const voter = newReplica(VOTER, VOTERS, CORRECT_RULES, SETTINGS);
  step(voter, { kind: 'start', disk, freshLife: 1, ...options }, 0);
  return voter;
}

const sentKinds = (effects: readonly Effect[]): string[] =>
  effects.flatMap((effect) => (effect.kind === 'send' ? [effect.message.kind] : []));

function supportsRival(voter: Replica, nowMs: number): boolean {
  const message = { kind: 'canvass', ballot: ballotAbove(5, RIVAL), configuration: 9 } as const;
  return sentKinds(step(voter, { kind: 'message', from: RIVAL, message }, nowMs)).includes(
    'support',
  );
}

describe.each([
  ['an unused disk', SNAPSHOT],
  ['a snapshot but no ballot', { ...SNAPSHOT, header: { ...SNAPSHOT.header, slot: slotAt(1) } }],
])('leader leases on a voter that has never stored a ballot and starts with %s', (_, snapshot) => {
  it.each([
    ['a heartbeat', HEARTBEAT],
    ['an accepted proposal', accept(0)],
    ['a skipped proposal', accept(5)],
  ])(
    'the voter grants a lease only after the leader’s ballot is on disk (first message: %s)',
    (_name, first) => {
      const voter = start({ ...UNUSED_DISK, snapshot });
      const effects = [first, HEARTBEAT].flatMap((message) =>
        step(voter, { kind: 'message', from: LEADER, message }, 0),
      );
      expect(sentKinds(effects)).not.toContain('heard');
      expect(sentKinds(step(voter, { kind: 'durable', upTo: voter.written }, 0))).toContain(
        'heard',
      );

      const written = effects.flatMap((effect) =>
        effect.kind === 'persist' ? effect.records : [],
      );
      const restarted = start({ ...UNUSED_DISK, records: [...UNUSED_DISK.records, ...written] });
      expect(supportsRival(restarted, SETTINGS.leaseMs - 1)).toBe(false);
      expect(supportsRival(restarted, SETTINGS.leaseMs)).toBe(true);
    },
  );
});

it('a voter whose disk may have been restored from an old copy grants no pre-vote for one lease period', () => {
  const voter = start(UNUSED_DISK, { mayBeRestored: true });
  expect(supportsRival(voter, SETTINGS.leaseMs - 1)).toBe(false);
  expect(supportsRival(voter, SETTINGS.leaseMs)).toBe(true);
});

it('a voter with a wiped disk cannot elect a rival of the lease holder', () => {
  const cluster = smallCluster(3, { settings: SETTINGS });
  cluster.route = isolate(RIVAL);
  fireTimer(cluster, LEADER, 'election');
  expect(replicaOf(cluster, VOTER).lease).not.toBeNull();
  startEmpty(cluster, VOTER, 2);
  cluster.route = isolate(LEADER);
  fireTimer(cluster, RIVAL, 'election');
  expect(replicaOf(cluster, RIVAL).role.kind).toBe('canvasser');
});
