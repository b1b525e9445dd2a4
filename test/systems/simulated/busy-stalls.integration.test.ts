// Nodes that are busy and answer nothing are suspected long before their clients have finished.
// @module-tag own-process

import { expect, it, onTestFinished, vi } from 'vitest';
import type { EarlyResult, WatchedOutcome } from '../../../src/lab/run/watch.ts';
import { withAttention } from '../../../src/lab/run/watch.ts';
import { attend } from '../../../src/runner/attend.ts';
import { around, fragile, runOn } from '../server/fragile.ts';
import { put } from '../server/store.ts';
import { withoutRepeat } from './systems.ts';

const WRITES = {
  ...around([]),
  clients: [{ operations: Array.from({ length: 20 }, (_, nth) => put(String(nth))) }],
};

const retrying = fragile('', {
  nodes: 3,
  timeoutMs: 1000,
  node: {
    entry: new URL('fixtures/retry-loop.mjs', import.meta.url),
    args: ({ id, port, nodes }) => [id, port, String(nodes[1]?.port)],
  },
});

it('a case whose nodes repeat a request forever ends with a suspicion', async () => {
  const early: string[] = [];
  const { outcome } = await runOn('sim', withoutRepeat(retrying), WRITES, {
    trace: false,
    stepsMax: 150_000,
    purpose: { kind: 'screening', guarantees: ['linearizable'] },
    onEarlyResult: ({ judgement }: EarlyResult) => early.push(judgement.explanation),
  });
  expect(early).toEqual([
    expect.stringMatching(/suspected: no put has succeeded .* put\("x", "1"\)/),
  ]);
  expect((outcome as WatchedOutcome).isSuspected).toBe(true);
  expect(outcome.failures).toEqual([]);
});

it(
  'a replay announces a stall by its CPU time, even during a fault',
  { tags: 'search' },
  async () => {
    let seconds = 0;
    const cpu = vi.spyOn(process, 'cpuUsage');
    cpu.mockImplementation(() => ({ user: 1e6 * (seconds += 10), system: 0 }));
    onTestFinished(() => cpu.mockRestore());
    const paused = {
      ...WRITES,
      faults: [{ kind: 'pause', target: 2, atMs: 0, forMs: 60_000 }],
    } as const;
    const lines: string[] = [];
    const stop = new AbortController();
    const print = (line: string): void => {
      if (lines.push(line) && line.includes('suspected')) stop.abort();
    };
    await attend({ activity: null, print }, (attention) =>
      runOn('sim', withAttention(retrying, attention), paused, {
        trace: false,
        signal: stop.signal,
      }),
    );
    expect(lines).toContainEqual(expect.stringMatching(/suspected: no put has succeeded/));
  },
);
