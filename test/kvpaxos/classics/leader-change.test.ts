// Checks upper bounds on failover time, measured in election timeouts of virtual time.
//
// A follower starts an election when its timer fires after a full timeout without leader contact.
// The timer fires every 1 to 2 timeouts, and every 4/3 timeouts for the first follower on a
// fault-free network. The pre-vote therefore starts within 7/3 timeouts. Three round trips and two
// disk syncs follow, for a total below 3 timeouts. Other jitter values can raise this to 3.5.

import { describe, expect, test } from 'vitest';
import type { Fault } from '../../../src/lab/faults/fault.ts';
import { DEFAULT_SETTINGS } from '../../../src/kvpaxos/protocol/settings.ts';
import type { ObservedRun } from './observe.ts';
import { loadCrafted, countOutcomes, leaderTerms, observeRun, runCrafted } from './observe.ts';
import { sampleOf } from '../../support/runs.ts';

const TIMEOUT_MS = DEFAULT_SETTINGS.electionMs;
const FAILOVER_MS = 3 * TIMEOUT_MS;

/** Returns the longest interval, in milliseconds, in which no operation succeeded. */
function longestOutageMs({ outcome }: ObservedRun): number {
  let longest = 0;
  let last = 0;
  for (const { type, time } of outcome.history) {
    if (type !== 'ok') continue;
    longest = Math.max(longest, time - last);
    last = time;
  }
  return longest;
}

/** Runs a scenario with its first fault delayed by `byMs`. */
function runWithDelayedFault(name: string, byMs: number): { run: ObservedRun; atMs: number } {
  const scenario = loadCrafted(name);
  const [first, ...rest] = scenario.faults;
  if (first === undefined)
    throw new Error('The scenario needs a fault that causes a leader change');
  const fault: Fault = { ...first, atMs: first.atMs + byMs };
  return { run: observeRun({ ...scenario, faults: [fault, ...rest] }), atMs: fault.atMs };
}

/** Measures the time from the first fault to the next leader, for a range of fault start times. */
function measureFailovers(name: string): number[] {
  const durations: number[] = [];
  // Cover a full period of every timer, so that all timer phases are tested.
  for (let byMs = 0; byMs < 2 * TIMEOUT_MS; byMs += 17) {
    const { run, atMs } = runWithDelayedFault(name, byMs);
    const before = leaderTerms(run).filter((term) => term.atMs < atMs);
    const next = leaderTerms(run).find((term) => term.atMs >= atMs);
    expect(before).toHaveLength(1);
    expect(next?.replica).not.toBe(before[0]?.replica);
    durations.push((next?.atMs ?? Infinity) - atMs);
  }
  return durations;
}

describe('failover time', { tags: 'slow' }, () => {
  test.each(sampleOf(['leader-crashes', 'leader-paused', 'leader-not-heard']))(
    '%s: a new leader is elected within three election timeouts',
    { tags: 'sampled' },
    (name) => {
      const durations = measureFailovers(name);
      expect(Math.max(...durations)).toBeLessThanOrEqual(FAILOVER_MS);
      // No election starts until a full timeout after the last heartbeat.
      expect(Math.min(...durations)).toBeGreaterThan(TIMEOUT_MS - DEFAULT_SETTINGS.heartbeatMs);
    },
  );
});

describe('election liveness', () => {
  test(
    'a leader that receives no messages is replaced within six election timeouts and one heartbeat',
    { tags: 'slow' },
    () => {
      for (const durationMs of measureFailovers('leader-deaf'))
        expect(durationMs).toBeLessThanOrEqual(
          FAILOVER_MS + 3 * TIMEOUT_MS + DEFAULT_SETTINGS.heartbeatMs,
        );
    },
  );

  test.each([
    'leader-crashes',
    'leader-paused',
    'leader-not-heard',
    'leader-deaf',
    'proposers-duel',
  ])('%s: all operations succeed with exactly one leader change', (name) => {
    const run = runCrafted(name);
    expect(countOutcomes(run)).toMatchObject({ fail: 0, info: 0 });
    expect(leaderTerms(run)).toHaveLength(2);
  });

  test('the leader does not change during a partition in which one replica can still reach both sides', () => {
    const run = runCrafted('bridge');
    expect(leaderTerms(run)).toHaveLength(1);
    expect(run.outcome.marks.get('refused-canvass')).toBeGreaterThan(10);
    expect(longestOutageMs(run)).toBeLessThan(FAILOVER_MS);
  });

  test('an operation succeeds at least every eight election timeouts when leaders are repeatedly isolated', () => {
    const run = runCrafted('leader-flaps');
    expect(countOutcomes(run)).toMatchObject({ fail: 0, info: 0 });
    expect(longestOutageMs(run)).toBeLessThanOrEqual(8 * TIMEOUT_MS);
  });

  test(
    'a leader is elected within eight election timeouts when two proposers always time out together',
    { tags: 'slow' },
    () => {
      const durations = measureFailovers('proposers-duel');
      expect(Math.max(...durations)).toBeLessThanOrEqual(8 * TIMEOUT_MS);
    },
  );
});
