// Tests network faults that affect only the messages to or from one replica.

import { describe, expect, test } from 'vitest';
import type { Fault } from '../../../../src/lab/faults/fault.ts';
import { CORRECT_CODE } from '../../../../src/kvpaxos/testing/protocol-rules.ts';
import type { TraceEntry } from '../../../../src/lab/run/outcome.ts';
import { simulate } from '../../../../src/kvpaxos/testing/sim/simulate.ts';
import type { Scenario } from '../../../../src/lab/scenario/scenario.ts';

/**
 * Returns the trace of a run with `fault` in which leadership moves from r0 to r1 while a client
 * writes.
 */
function traceWith(fault: Fault): readonly TraceEntry[] {
  const scenario: Scenario = {
    format: 'linlab/scenario@1',
    replicas: 3,
    clients: [
      {
        operations: ['a', 'b', 'c', 'd', 'e', 'f'].map((value) => ({
          afterMs: 60,
          operation: { kind: 'put', key: 'x', value },
        })),
      },
    ],
    faults: [{ kind: 'transfer', to: 1, atMs: 150, forMs: 100 }, fault],
    noise: null,
    seed: 0,
    overrides: [],
    // Disable the liveness check, which would send more messages after the fault has ended.
    progressWithinMs: null,
  };
  return simulate(scenario, CORRECT_CODE, { trace: true }).trace ?? [];
}

const after = { event: 'leads', nth: 2 } as const;
const dropAccepts = { kind: 'drop', message: 'accept', perMille: 1000, after, atMs: 0 } as const;

/**
 * Lists the accept messages that r1 sends after the fault starts, and whether the fault affected
 * each one.
 */
function listAccepts(trace: readonly TraceEntry[]): { to: string; isHit: boolean }[] {
  const faultStart = trace.findIndex((entry) => entry.kind === 'fault' && entry.fault === 1);
  expect(faultStart).toBeGreaterThan(0);
  return trace.slice(faultStart).flatMap((entry) => {
    if (entry.kind !== 'replica' || entry.replica !== 1) return [];
    const messages = entry.effects.filter(({ kind }) => kind === 'send' || kind === 'reply');
    expect(messages).toHaveLength(entry.sent.length);
    return entry.sent.flatMap(({ to, because }, nth) => {
      const effect = messages[nth];
      const isAccept = effect?.kind === 'send' && effect.message.kind === 'accept';
      return isAccept ? [{ to, isHit: because === 'fault' }] : [];
    });
  });
}

describe('a drop fault that targets one replica', () => {
  test('drops only the next accept message to the old leader when limited to one message', () => {
    const only = { target: 'old-leader', direction: 'in' } as const;
    const accepts = listAccepts(traceWith({ ...dropAccepts, only, most: 1, forMs: 5000 }));
    const toOldLeader = accepts.filter(({ to }) => to === 'r0');
    expect(toOldLeader.length).toBeGreaterThan(2);
    expect(toOldLeader.map(({ isHit }) => isHit)).toStrictEqual(
      toOldLeader.map((_, nth) => nth === 0),
    );
    expect(accepts.filter(({ to, isHit }) => to !== 'r0' && isHit)).toStrictEqual([]);
  });

  test("drops the leader's next three accept messages to any peer when limited to three messages", () => {
    const only = { target: 'leader', direction: 'out' } as const;
    const accepts = listAccepts(traceWith({ ...dropAccepts, only, most: 3, forMs: 5000 }));
    expect(accepts.map(({ isHit }) => isHit)).toStrictEqual(accepts.map((_, nth) => nth < 3));
  });

  test('drops every accept message to the target when no limit is set', () => {
    const only = { target: 2, direction: 'in' } as const;
    const accepts = listAccepts(traceWith({ ...dropAccepts, only, forMs: 5000 }));
    expect(accepts.filter(({ to }) => to === 'r2').length).toBeGreaterThan(2);
    expect(accepts.every(({ to, isHit }) => isHit === (to === 'r2'))).toBe(true);
  });
});
