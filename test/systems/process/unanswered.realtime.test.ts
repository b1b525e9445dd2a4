// A kind of operation that was never answered speaks against the adapter, unless a fault was in its way.

import { expect, it, onTestFinished } from 'vitest';
import type { Fault } from '../../../src/lab/faults/fault.ts';
import type { ProcessDefinition } from '../../../src/systems/process/definition.ts';
import { processSystem } from '../../../src/systems/process/system.ts';
import { during, judged, put, scenario, STORE } from './store.ts';

const CRASH: Fault = { kind: 'crash', target: 0, atMs: 0, forMs: 3 };

/** The first case of a system, whose only put meets a node that is down. */
async function firstCase(perform: ProcessDefinition['perform']) {
  const running = await processSystem({ ...STORE, timeoutMs: 3000, perform }).start('live');
  onTestFinished(() => running.stop());
  return judged(running, scenario([[during(1, 2, put('1'))]], [CRASH]));
}

it('a sound system passes its first case although a crash takes every write', async () => {
  const { outcome, judgement } = await firstCase(STORE.perform);
  expect(outcome.history[1]?.type).not.toBe('ok');
  expect(judgement.verdict).toBe('linearizable');
});

it('an adapter whose writes fail without faults as well gets no verdict', async () => {
  const { judgement } = await firstCase((node, operation) =>
    operation.kind === 'put'
      ? Promise.reject(new Error('no such route'))
      : STORE.perform(node, operation),
  );
  expect(judgement).toMatchObject({
    verdict: 'unknown',
    explanation: expect.stringContaining('no put was ever answered'),
  });
});
