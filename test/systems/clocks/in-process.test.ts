// Checks that timers and clocks behave as in real Node.js under the virtual time of `race()` and of
// in-process objects.
// @module-tag conformance

import { race } from 'linlab/porcupine/race';
import { inVirtualTime } from 'linlab/porcupine/internal/race';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { probes } from './fixtures/probes.ts';

/** Runs `work` in virtual time, as the `open` callback of an object system. */
const runInVirtualTime = <T>(work: () => T | Promise<T>): Promise<T> =>
  inVirtualTime({ open: work }, async (result) => result);

describe.each(Object.entries(probes))('%s', (_, probe) => {
  it('behaves like real Node.js inside race()', async () => {
    const results: boolean[] = [];
    const object = () => ({ probe: async () => void results.push(await probe()) });
    await race({
      object,
      calls: { probe: [] },
      replay: '[["probe"]]',
      inMemory: true,
      keep: false,
    });
    expect(new Set(results)).toEqual(new Set([true]));
  });

  it('behaves like real Node.js inside an object system', async () => {
    expect(await runInVirtualTime(probe)).toBe(true);
  });
});

it('a setImmediate loop can wait one virtual minute without exceeding the step limit', async () => {
  const elapsedMs = await runInVirtualTime(async () => {
    const startMs = Date.now();
    const signal = AbortSignal.timeout(60_000);
    while (!signal.aborted) await new Promise((resolve) => setImmediate(resolve));
    return Date.now() - startMs;
  });
  expect(elapsedMs).toBeGreaterThanOrEqual(60_000);
  expect(elapsedMs).toBeLessThanOrEqual(62_000);
});

it('virtual time overrides Vitest fake timers during a run and restores them afterward', async () => {
  vi.useFakeTimers({ now: 5, toFake: ['Date', 'setTimeout'] });
  onTestFinished(() => void vi.useRealTimers());
  const date = await runInVirtualTime(async () => {
    await new Promise((resolve) => setTimeout(resolve, 1000));
    return new Date().toISOString();
  });
  expect(date).toBe('2025-01-01T00:00:01.000Z');
  expect(Date.now()).toBe(5);
});
