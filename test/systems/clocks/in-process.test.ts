// Runs the conformance probes on the clock of `race` and of object systems.

import { inVirtualTime, race } from 'linlab/porcupine/race';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { probes } from './fixtures/probes.ts';

/** Runs `work` as an object system runs `open`. */
const virtually = <T>(work: () => T | Promise<T>): Promise<T> =>
  inVirtualTime({ open: work }, async (result) => result);

describe.each(Object.entries(probes))('%s', (_, probe) => {
  it('holds in a race', async () => {
    const results: boolean[] = [];
    const object = () => ({ probe: async () => void results.push(await probe()) });
    await race({ object, calls: { probe: [] }, again: '[["probe"]]', inMemory: true, keep: false });
    expect(new Set(results)).toEqual(new Set([true]));
  });

  it('holds in an object system', async () => {
    expect(await virtually(probe)).toBe(true);
  });
});

it('lets a loop of immediates wait for a minute within the step limit', async () => {
  const elapsedMs = await virtually(async () => {
    const startMs = Date.now();
    const signal = AbortSignal.timeout(60_000);
    while (!signal.aborted) await new Promise((resolve) => setImmediate(resolve));
    return Date.now() - startMs;
  });
  expect(elapsedMs).toBeGreaterThanOrEqual(60_000);
  expect(elapsedMs).toBeLessThanOrEqual(62_000);
});

it("overrides the test runner's fake timers only while it runs", async () => {
  vi.useFakeTimers({ now: 5, toFake: ['Date', 'setTimeout'] });
  onTestFinished(() => void vi.useRealTimers());
  const date = await virtually(async () => {
    await new Promise((resolve) => setTimeout(resolve, 1000));
    return new Date().toISOString();
  });
  expect(date).toBe('2025-01-01T00:00:01.000Z');
  expect(Date.now()).toBe(5);
});
