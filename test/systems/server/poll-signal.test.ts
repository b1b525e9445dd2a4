// Tests when the polls of one node share a signal, and when that signal aborts.

import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { PollSignal } from '../../../src/systems/server/poll-signal.ts';

const TIMEOUT_MS = 1000;

beforeEach(() => {
  vi.useFakeTimers();
  // Fake timers do not reach this function.
  vi.spyOn(AbortSignal, 'timeout').mockImplementation((ms) => {
    const controller = new AbortController();
    setTimeout(() => controller.abort(), ms);
    return controller.signal;
  });
});
afterEach(() => {
  vi.useRealTimers();
  vi.restoreAllMocks();
});

function poll(polls: PollSignal, use: (signal: AbortSignal) => void = () => {}): AbortSignal {
  const signal = polls.begin();
  use(signal);
  polls.end();
  return signal;
}

it('gives each poll the whole timeout, although it shares the signal of the previous one', () => {
  const polls = new PollSignal(TIMEOUT_MS);
  const first = poll(polls);
  vi.advanceTimersByTime(TIMEOUT_MS - 1);
  expect(polls.begin()).toBe(first);
  vi.advanceTimersByTime(TIMEOUT_MS - 1);
  expect(first.aborted).toBe(false);
  vi.advanceTimersByTime(1);
  expect(first.reason).toMatchObject({ name: 'TimeoutError' });
  polls.end();
  expect(polls.begin().aborted).toBe(false);
});

it('aborts the work that a poll has left listening, but not the next poll', () => {
  const polls = new PollSignal(TIMEOUT_MS);
  const onAbort = vi.fn();
  poll(polls, (signal) => signal.addEventListener('abort', onAbort));
  vi.advanceTimersByTime(1);
  const next = polls.begin();
  vi.advanceTimersByTime(TIMEOUT_MS - 1);
  expect([onAbort.mock.calls.length, next.aborted]).toEqual([1, false]);
});

it('aborts a signal eventually, even if every poll is prompt', () => {
  const polls = new PollSignal(TIMEOUT_MS);
  const first = poll(polls);
  for (let count = 0; count < 20; count++) poll(polls);
  vi.advanceTimersByTime(TIMEOUT_MS);
  expect(first.aborted).toBe(true);
});
