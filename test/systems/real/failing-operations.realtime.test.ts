// An operation kind that never succeeds indicates a broken adapter, unless a fault explains the
// failures.

import { expect, it, onTestFinished } from 'vitest';
import type { Fault } from '../../../src/lab/faults/fault.ts';
import type { ProcessDefinition } from '../../../src/systems/server/definition.ts';
import { processSystem } from '../../../src/systems/real/system.ts';
import { during, executeAndCheck, put, scenario, STORE } from '../server/store.ts';

const CRASH: Fault = { kind: 'crash', target: 0, atMs: 0, forMs: 3 };

/** Starts a system and runs one case whose only put is sent while the node is down. */
async function runFirstCase(
  perform: ProcessDefinition['perform'],
  options: Partial<ProcessDefinition> = {},
) {
  const running = await processSystem({ ...STORE, timeoutMs: 3000, perform, ...options }).start(
    'live',
  );
  onTestFinished(() => running.stop());
  return executeAndCheck(running, scenario([[during(1, 2, put('1'))]], [CRASH]));
}

it('a correct system passes its first case even if a crash makes every write fail', async () => {
  const { outcome, judgement } = await runFirstCase(STORE.perform);
  expect(outcome.history[1]?.type).not.toBe('ok');
  expect(judgement.verdict).toBe('linearizable');
});

it('gives an unknown verdict if writes also fail without faults', async () => {
  const { judgement } = await runFirstCase(
    (node, operation) =>
      operation.kind === 'put'
        ? Promise.reject(new Error('no such route'))
        : STORE.perform(node, operation),
    { strict: false },
  );
  expect(judgement).toMatchObject({
    verdict: 'unknown',
    explanation: expect.stringContaining('no put operation has ever succeeded'),
  });
});

it('reports the error of a failed final read', async () => {
  const { judgement } = await runFirstCase(() => Promise.reject(new Error('no such field')), {
    progressWithinMs: 100,
  });
  expect(judgement.explanation).toMatch(
    /^the final read on node 0 failed: Error: no such field.*also fails without faults/,
  );
});
