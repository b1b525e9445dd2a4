// @module-tag sampled

import { describe, expect, test } from 'vitest';
import { FAULT_KINDS } from '../../../src/kvpaxos/testing/faults.ts';
import type { TraceEntry } from '../../../src/lab/run/outcome.ts';
import { simulate } from '../../../src/kvpaxos/testing/sim/simulate.ts';
import { generateScenario } from '../../../src/lab/generate/generate.ts';
import { newGenerator } from '../plain-cases.ts';
import type { Rules } from '../../../src/kvpaxos/paxos/rules.ts';
import { CORRECT_CODE } from '../../../src/kvpaxos/testing/protocol-rules.ts';
import type { Ballot } from '../../../src/kvpaxos/protocol/ballot.ts';
import { formatBallot } from '../../../src/kvpaxos/protocol/ballot.ts';
import type { PeerMessage } from '../../../src/kvpaxos/protocol/message.ts';
import type { RecoveredRecord } from '../../../src/kvpaxos/protocol/record.ts';
import type { Effect } from '../../../src/kvpaxos/replica/io.ts';
import { runs } from '../../support/runs.ts';

type Step = Extract<TraceEntry, { readonly kind: 'replica' }>;

const promise = (ballot: Ballot): string => `promise ${formatBallot(ballot)}`;
const acceptance = (ballot: Ballot, slot: number): string =>
  `acceptance ${formatBallot(ballot)} #${String(slot)}`;

function nameOf(record: RecoveredRecord): string {
  switch (record.kind) {
    case 'identity':
      return `generation ${String(record.life)}`;
    case 'promise':
      return promise(record.ballot);
    case 'acceptance':
    case 'lost-acceptance':
      return acceptance(record.ballot, record.slot);
  }
}

/** Returns the records that must be durable before the message may be sent. */
function requiredRecords(message: PeerMessage, generation: number): string[] {
  const identity = `generation ${String(generation)}`;
  if (message.kind === 'promise' || message.kind === 'prepare') {
    return [identity, promise(message.ballot)];
  }
  if (message.kind !== 'accepted') return [];
  return [identity, ...message.slots.map((slot) => acceptance(message.ballot, slot))];
}

/** The state of a replica's disk, reconstructed from the trace. */
interface Disk {
  readonly durable: Set<string>;
  /** The records written since the last restart, in order. */
  readonly written: string[];
  /** The replica's current acceptor generation. */
  generation: number;
}

function trackEffects(disk: Disk, effects: readonly Effect[]): string[] {
  const unsyncedRecords: string[] = [];
  for (const effect of effects) {
    if (effect.kind === 'persist') disk.written.push(...effect.records.map(nameOf));
    if (effect.kind === 'live') disk.generation = effect.life;
    if (effect.kind !== 'send') continue;
    const needed = requiredRecords(effect.message, disk.generation);
    unsyncedRecords.push(...needed.filter((record) => !disk.durable.has(record)));
  }
  return unsyncedRecords;
}

/** Returns the records that were not yet durable when a message that depends on them was sent. */
function findPrematureSends(trace: readonly TraceEntry[]): string[] {
  const disks = new Map<number, Disk>();
  const unsyncedRecords: string[] = [];
  for (const { replica, input, effects } of trace.filter(
    (entry): entry is Step => entry.kind === 'replica',
  )) {
    if (input.kind === 'start') {
      const { records } = input.disk;
      disks.set(replica, { durable: new Set(records.map(nameOf)), written: [], generation: 0 });
    }
    const disk = disks.get(replica);
    if (disk === undefined) throw new Error('A replica took a step before it started');
    if (input.kind === 'durable') {
      for (const record of disk.written.slice(0, input.upTo)) disk.durable.add(record);
    }
    unsyncedRecords.push(...trackEffects(disk, effects));
  }
  return unsyncedRecords;
}

/** Maps each ballot to the replica incarnations that sent a prepare with it. */
function ballotOwners(trace: readonly TraceEntry[]): Map<string, Set<string>> {
  const incarnations = new Map<number, number>();
  const ownersByBallot = new Map<string, Set<string>>();
  for (const entry of trace) {
    if (entry.kind !== 'replica') continue;
    const incarnation =
      (incarnations.get(entry.replica) ?? 0) + (entry.input.kind === 'start' ? 1 : 0);
    incarnations.set(entry.replica, incarnation);
    for (const effect of entry.effects) {
      if (effect.kind !== 'send' || effect.message.kind !== 'prepare') continue;
      const ballot = formatBallot(effect.message.ballot);
      const owners = ownersByBallot.get(ballot) ?? new Set();
      ownersByBallot.set(
        ballot,
        owners.add(`r${String(entry.replica)} incarnation ${String(incarnation)}`),
      );
    }
  }
  return ownersByBallot;
}

const generator = newGenerator({
  operationsMin: 10,
  operationsMax: 30,
  faultsMax: 8,
  replicas: 3,
  faults: FAULT_KINDS,
});

function generateTraces(rules: Partial<Rules>, cases: number): (readonly TraceEntry[])[] {
  return Array.from({ length: cases }, (_, index) => {
    const code = { ...CORRECT_CODE, rules: { ...CORRECT_CODE.rules, ...rules } };
    return simulate(generateScenario(generator, 3, index), code, { trace: true }).trace ?? [];
  });
}

describe('acceptor durability', () => {
  test(
    'no prepare, promise or acceptance is sent before its record is durable',
    { tags: 'slow' },
    () => {
      for (const trace of generateTraces({}, runs(300)))
        expect(findPrematureSends(trace)).toEqual([]);
    },
  );

  test('the durability check detects a replica that does not persist acceptances or promises', () => {
    const volatileAcceptances = { acceptanceRecords: () => [] };
    expect(
      generateTraces(volatileAcceptances, 3).flatMap(findPrematureSends).length,
    ).toBeGreaterThan(0);
    const volatilePromises = { promiseRecords: () => [] };
    expect(generateTraces(volatilePromises, 3).flatMap(findPrematureSends).length).toBeGreaterThan(
      0,
    );
  });

  test('no ballot is shared by two replicas or reused after a restart', { tags: 'slow' }, () => {
    let restarts = 0;
    for (const trace of generateTraces({}, runs(300))) {
      for (const [ballot, owners] of ballotOwners(trace)) {
        expect([ballot, [...owners]]).toEqual([ballot, [expect.any(String)]]);
        if ([...owners].some((owner) => !owner.endsWith('incarnation 1'))) restarts++;
      }
    }
    expect(restarts).toBeGreaterThan(10);
  });
});
