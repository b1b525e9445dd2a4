// Tests which control runs decide a stall in a turn.

import { expect, it } from 'vitest';
import type { Fault } from '../../../src/lab/faults/fault.ts';
import { EMPTY_OUTCOME } from '../../../src/lab/run/outcome.ts';
import { judgeStalledTurn } from '../../../src/systems/server/stalled-turn.ts';
import { scenario, STORE } from './store.ts';

const failure = { kind: 'liveness', atMs: 1, detail: 'stalled' } as const;
const STALLED = { ...EMPTY_OUTCOME, stalledTurn: { turn: 0, failure } };
const LASTING: Fault = { kind: 'pause', target: 0, atMs: 50, forMs: 0, turn: 0 };

it.each([
  ['is a finding after other faults, although it does not recur', 'pause', 1],
  ['must recur after a rest if the cluster was healthy', null, 0],
] as const)('a stall in turn 0 %s', async (_, kind, count) => {
  const running = { execute: async () => EMPTY_OUTCOME, stop: async () => undefined };
  const earlier: Fault[] = kind === null ? [] : [{ kind, target: 1, atMs: 10, forMs: 10 }];
  const host = { running, definition: { ...STORE, nodes: 3 } };
  const { failures } = await judgeStalledTurn(
    host,
    scenario([[]], [...earlier, LASTING]),
    STALLED,
    {},
  );
  expect(failures).toHaveLength(count);
});
