import { expect, it, onTestFinished, vi } from 'vitest';
import { pauseBetweenPolls } from '../../../src/systems/server/readiness.ts';

it.each([
  [0, false, 10],
  [1000, false, 50],
  [60_000, false, 200],
  [60_000, true, 10],
])('after %i ms (simulated: %s), polling pauses for %i ms', async (waitedMs, isSimulated, ms) => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const nowMs = performance.now();
  await Promise.all([pauseBetweenPolls(nowMs - waitedMs, isSimulated), vi.runAllTimersAsync()]);
  expect(performance.now() - nowMs).toBe(ms);
});
