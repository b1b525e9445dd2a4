// Tests that different inputs and effects produce different trace hashes, and that the numeric
// codes used for hashing are unique.

import { describe, expect, it } from 'vitest';
import { hashHex } from '../../../../src/base/hash.ts';
import type { SessionEffect } from '../../../../src/kvpaxos/client/session.ts';
import type { ScheduledAction } from '../../../../src/kvpaxos/testing/world/action.ts';
import * as codeTables from '../../../../src/kvpaxos/testing/world/trace-codes.ts';
import {
  foldEffect,
  foldAction,
  foldSessionEffect,
  newTraceHash,
} from '../../../../src/kvpaxos/testing/world/trace-hash.ts';
import type { RequestCommand } from '../../../../src/kvpaxos/protocol/command.ts';
import { clientId, replicaId, sessionAt, slotAt } from '../../../../src/kvpaxos/protocol/ids.ts';
import type { Effect, Input } from '../../../../src/kvpaxos/replica/io.ts';
import {
  COVERAGE_POINT_CODES,
  COVERAGE_POINTS,
} from '../../../../src/kvpaxos/replica/coverage-points.ts';

const [r0, r1] = [replicaId(0), replicaId(1)];
const ballot = { round: 1, replica: r0 };
const request: RequestCommand = {
  kind: 'request',
  client: clientId(0),
  request: 1,
  session: sessionAt(1),
  sequence: 1,
  acknowledged: 0,
  timeMs: 5,
  operation: { kind: 'put', key: 'x', value: 'a' },
};
const disk = { records: [], snapshot: null, compactedTo: slotAt(0), isDoubtful: false };
const configuration = {
  number: 1,
  voters: [{ replica: r0, life: 0 }],
  phase1: 1,
  phase2: 1,
  format: 2,
} as const;

function hashEach<T>(fold: (trace: ReturnType<typeof newTraceHash>, it: T) => void, items: T[]) {
  return items.map((item) => {
    const trace = newTraceHash();
    fold(trace, item);
    return hashHex(trace.hash);
  });
}

function createReplicaAction(input: Input): ScheduledAction {
  return {
    kind: 'replica',
    step: 0,
    replica: 0,
    incarnation: 0,
    input,
    clockMs: 0,
    software: 2,
    changedSettings: null,
    frame: null,
    payloadHash: 0,
    checkpoint: false,
    hasMore: false,
    isFullStack: false,
    link: null,
  };
}

const effects: Effect[] = [
  ...COVERAGE_POINTS.map((mark) => ({ kind: 'mark', mark }) as const),
  ...(['election', 'heartbeat', 'snapshot'] as const).map(
    (timer) => ({ kind: 'timer', timer, afterMs: 1, jitterMs: 0 }) as const,
  ),
  { kind: 'persist', upTo: 1, records: [{ kind: 'promise', ballot: { round: 0, replica: r0 } }] },
  {
    kind: 'persist',
    upTo: 1,
    records: [{ kind: 'identity', replica: r0, life: 0, base: slotAt(0) }],
  },
  {
    kind: 'persist',
    upTo: 1,
    records: [{ kind: 'identity', replica: r1, life: 0, base: slotAt(0) }],
  },
  { kind: 'decide', slot: slotAt(1), command: request },
  { kind: 'decide', slot: slotAt(1), command: { ...request, sequence: 2 } },
  { kind: 'decide', slot: slotAt(1), command: { ...request, timeMs: 6 } },
  {
    kind: 'decide',
    slot: slotAt(1),
    command: { ...request, operation: { kind: 'put', key: 'x', value: 'b' } },
  },
  { kind: 'lead', ballot, configuration },
  { kind: 'lead', ballot: { round: 1, replica: r1 }, configuration },
  { kind: 'lead', ballot, configuration: { ...configuration, phase1: 2 } },
  { kind: 'configure', configuration },
  { kind: 'configure', configuration: { ...configuration, format: 1 } },
  { kind: 'halt', reason: 'one' },
  { kind: 'halt', reason: 'another' },
];

const inputs: Input[] = [
  { kind: 'timer', timer: 'election' },
  { kind: 'timer', timer: 'snapshot' },
  { kind: 'durable', upTo: 1 },
  { kind: 'durable', upTo: 2 },
  { kind: 'snapshot-durable', slot: slotAt(1) },
  { kind: 'snapshot-durable', slot: slotAt(2) },
  { kind: 'start', disk, freshLife: 1 },
  { kind: 'start', disk: { ...disk, isDoubtful: true }, freshLife: 1 },
  { kind: 'start', disk: { ...disk, records: [{ kind: 'promise', ballot }] }, freshLife: 1 },
  { kind: 'message', from: r0, message: { kind: 'catch-up', fromSlot: slotAt(0) } },
  { kind: 'message', from: r1, message: { kind: 'catch-up', fromSlot: slotAt(0) } },
  {
    kind: 'client',
    message: {
      kind: 'change',
      client: clientId(9),
      request: 0,
      change: { kind: 'add', replica: r0 },
    },
  },
  {
    kind: 'client',
    message: {
      kind: 'change',
      client: clientId(9),
      request: 0,
      change: { kind: 'add', replica: r1 },
    },
  },
];

const sessionEffects: SessionEffect[] = [
  { kind: 'timer', timer: 'retry', request: 1, afterMs: 5 },
  { kind: 'timer', timer: 'deadline', request: 1, afterMs: 5 },
  { kind: 'complete', request: 1, outcome: { kind: 'ok', output: null } },
  { kind: 'complete', request: 1, outcome: { kind: 'ok', output: 'null' } },
  { kind: 'complete', request: 2, outcome: { kind: 'ok', output: null } },
  { kind: 'complete', request: 1, outcome: { kind: 'ok', output: true } },
  { kind: 'complete', request: 1, outcome: { kind: 'ok', output: 'true' } },
  { kind: 'complete', request: 1, outcome: { kind: 'fail', reason: 'late' } },
  { kind: 'complete', request: 1, outcome: { kind: 'info', reason: 'late' } },
  { kind: 'complete', request: 1, outcome: { kind: 'info', reason: 'over' } },
];

describe('the trace hash', () => {
  it.each([
    ['replica effects', hashEach(foldEffect, effects)],
    ['client effects', hashEach(foldSessionEffect, sessionEffects)],
    [
      'replica inputs',
      hashEach((trace, input: Input) => foldAction(trace, 0, createReplicaAction(input)), inputs),
    ],
  ])('distinct %s have distinct hashes', (_, hashes) => {
    const collisions = hashes.flatMap((hash, index) =>
      hashes.indexOf(hash) === index ? [] : [index],
    );
    expect(collisions).toEqual([]);
  });

  it('every code table assigns a unique positive integer to each name', () => {
    const { STATE_CODE, ACTION_CODES, EFFECT_CODES, SESSION_EFFECT_CODES, ...others } = codeTables;
    const eventCodes = [ACTION_CODES, EFFECT_CODES, SESSION_EFFECT_CODES].flatMap(Object.values);
    for (const codes of [
      [...(eventCodes as number[]), STATE_CODE],
      ...Object.values(others).map((list): number[] => Object.values(list)),
      Object.values(COVERAGE_POINT_CODES),
    ]) {
      expect(new Set(codes).size).toBe(codes.length);
      expect(codes.every((code) => Number.isInteger(code) && code > 0)).toBe(true);
    }
  });
});
