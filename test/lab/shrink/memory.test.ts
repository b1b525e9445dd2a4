// Shrinking keeps only a few runs in memory, and a run keeps each large result once.
// @module-tag slow

import { defineSystem, fc } from 'linlab';
import { kvModel } from 'linlab/porcupine';
import { expect, it } from 'vitest';
import { checkRun } from '../../../src/lab/run/check-run.ts';
import { sizeOf } from '../../../src/lab/shrink/parts.ts';
import { shrink } from '../../../src/lab/shrink/shrink.ts';
import { ClientDriver } from '../../../src/systems/shared/clients.ts';
import { bytesUsed } from '../../kvpaxos/runtime/bytes-used.ts';
import { scenarioOf } from '../../systems/object/scenarios.ts';
import { scenario } from '../../systems/server/store.ts';
import { readAfter, scriptedOutcome } from './scripted-system.ts';

const VALUE_BYTES = 4_000_000;
const READS = scenario([Array.from({ length: 20 }, () => readAfter(9, 'bad'))], []);

it('a run keeps one copy of a large value that many reads return', async () => {
  const before = bytesUsed();
  const driver = new ClientDriver({
    nowMs: () => 0,
    schedule: (_, send) => queueMicrotask(send),
    perform: (_, complete) =>
      complete({ type: 'ok', output: Buffer.alloc(VALUE_BYTES, 'v').toString() }),
  });
  await driver.run(READS);
  expect(bytesUsed() - before).toBeLessThan(5 * VALUE_BYTES);
  expect(driver.history).toHaveLength(40);
});

/** Reads an object `reads` times. Its slow dependency returns the result of `read`. */
async function readThroughSlow(reads: number, read: () => string) {
  const system = defineSystem({
    name: 'large',
    model: kvModel,
    operations: { get: { key: fc.constant('x') } },
    open({ slow }) {
      const database = slow({ get: async () => read() });
      return { get: () => database.get() };
    },
  });
  const operations = Array.from({ length: reads }, () => [0, { kind: 'get', key: 'x' }] as const);
  return (await system.start('sim')).execute(scenarioOf([operations]));
}

it(
  'the trace of an object does not keep the large results of slow()',
  { tags: 'search' },
  async () => {
    const used: number[] = [];
    await readThroughSlow(8, () => {
      used.push(bytesUsed());
      return Buffer.alloc(VALUE_BYTES, 'v').toString();
    });
    expect(used).toHaveLength(8);
    expect(Math.max(...used) - Math.min(...used)).toBeLessThan(4 * VALUE_BYTES);
  },
);

it('the trace hash depends on the last character of a long result', async () => {
  const hashWith = async (end: string) =>
    (await readThroughSlow(1, () => 'v'.repeat(200_000) + end)).traceHash;
  expect(await hashWith('a')).toBe(await hashWith('a'));
  expect(await hashWith('a')).not.toBe(await hashWith('b'));
});

it('shrinking releases the runs of the guesses that it has left behind', async () => {
  const runs: WeakRef<object>[] = [];
  let kept = 0;
  await shrink({
    scenario: READS,
    signature: String(checkRun(scriptedOutcome(READS, true)).signature),
    hasExpensiveRuns: true,
    runsMax: 300,
    async execute(candidate) {
      // A WeakRef holds its target until the event loop turns.
      await new Promise(setImmediate);
      if (runs.length >= 8 && kept === 0) {
        bytesUsed();
        kept = runs.filter((run) => run.deref()).length;
      }
      const fails = sizeOf(candidate).operations >= 12;
      const outcome = { ...scriptedOutcome(candidate, fails), mayCatchUp: true } as const;
      if (fails) runs.push(new WeakRef(outcome));
      return outcome;
    },
  });
  expect(kept).toBeGreaterThan(0);
  expect(kept).toBeLessThanOrEqual(4);
});
