// Tests `RequestTimeouts`, which uses a single timer for the timeouts of all of a client's
// requests.

import { expect, it, onTestFinished, vi } from 'vitest';
import { RequestTimeouts } from '../../../src/kvpaxos/runtime/client/timeouts.ts';

it('each request timeout fires once at its deadline unless it is canceled or rescheduled', () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const expirations: [request: number, tenths: number][] = [];
  const startMs = performance.now();
  const timeouts = new RequestTimeouts((request) => {
    expirations.push([request, Math.floor((performance.now() - startMs) / 100)]);
    if (expirations.length === 1) timeouts.set(request, 100);
  });
  for (const [request, afterMs] of [900, 100, 200, 400].entries()) timeouts.set(request, afterMs);
  timeouts.cancel(1);
  timeouts.set(3, 600);
  timeouts.set(4, 2 ** 32);
  vi.advanceTimersByTime(2 ** 31 + 1000);
  expect(expirations).toEqual([
    [2, 2],
    [2, 3],
    [3, 6],
    [0, 9],
  ]);
  timeouts.cancelAll();
  expect(vi.getTimerCount()).toBe(0);
});

it('a timeout callback can cancel or postpone other timeouts with the same deadline', () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const expirations: number[] = [];
  const timeouts = new RequestTimeouts((request) => {
    expirations.push(request);
    if (request !== 1) return;
    timeouts.cancel(2);
    timeouts.set(3, 500);
  });
  for (const request of [1, 2, 3, 4]) timeouts.set(request, 100);
  vi.advanceTimersByTime(300);
  expect(expirations).toEqual([1, 4]);
  vi.advanceTimersByTime(500);
  expect(expirations).toEqual([1, 4, 3]);
});
