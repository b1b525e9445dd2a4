// Tests the explanation of a stall that is caused by a gap in a replica's log.

import { expect, test } from 'vitest';
import type { TraceEntry } from '../../../../../src/lab/run/outcome.ts';
import { newPaxosTracker } from '../../../../../src/systems/kvpaxos/report/narrative/paxos-tracker.ts';
import { explainStall } from '../../../../../src/systems/kvpaxos/report/narrative/stuck.ts';
import { replicaId, slotAt } from '../../../../../src/systems/kvpaxos/protocol/ids.ts';
import type { Effect } from '../../../../../src/systems/kvpaxos/replica/io.ts';

/** Explains a stall in which r2 has produced these effects and has executed no slot. */
function explainEffects(...effects: Effect[]): string[] {
  const input = { kind: 'durable', upTo: 0 } as const;
  const entry: TraceEntry = {
    kind: 'replica',
    step: 0,
    atMs: 0,
    replica: 2,
    input,
    frame: null,
    effects,
    sent: [],
  };
  return explainStall([entry], newPaxosTracker());
}

const decideSlot = (slot: number): Effect => ({
  kind: 'decide',
  slot: slotAt(slot),
  command: { kind: 'noop' },
});

const catchUpRequest: Effect = {
  kind: 'send',
  to: replicaId(0),
  message: { kind: 'catch-up', fromSlot: slotAt(0) },
};

test('the stall explanation states whether a replica requested the slot that its log is missing', () => {
  const prefix = 'r2 knows the decision for slot 1';
  expect(explainEffects(decideSlot(1))).toEqual([`${prefix} but never requests slot 0`]);
  expect(explainEffects(decideSlot(1), catchUpRequest)).toEqual([
    `${prefix} but never learns slot 0`,
  ]);
  expect(explainEffects(catchUpRequest, decideSlot(1))).toEqual([
    `${prefix} but never learns slot 0`,
  ]);
  expect(explainEffects(decideSlot(0))).not.toContainEqual(expect.stringContaining('slot'));
});
