/** Tests the length of a default search with services, on a clock that only `reset` and the calls advance. */

// @module-tag own-process

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { appendFile, readFile, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { afterAll, afterEach, expect, it, vi } from 'vitest';
import { serializePlan } from '../../../src/race/engine/replay-string.ts';
import type { Run } from '../../../src/race/engine/run.ts';
import type { RaceOptions } from '../../../src/race/index.ts';
import { race } from '../../../src/race/index.ts';
import { Runner } from '../../../src/race/runner.ts';

type App = { op(text: string): unknown };

const directory = mkdtempSync(join(tmpdir(), 'race-budget-'));
const file = join(directory, 'log');
const append = (text: string) => appendFile(file, text);
let [resets, callMs] = [0, 0];

afterEach(() => void vi.restoreAllMocks());
afterAll(() => rmSync(directory, { recursive: true }));

function search(resetMs: number, op: App['op'], options: Partial<RaceOptions<App>> = {}) {
  [resets, callMs] = [0, 0];
  vi.spyOn(performance, 'now').mockImplementation(() => resets * resetMs + callMs);
  return race<App>({
    seed: 1,
    keep: false,
    thorough: false,
    services: [directory],
    reset: () => (resets++, writeFileSync(file, '')),
    object: () => ({ op }),
    calls: { op: [fc.constantFrom('a', 'b')] },
    invariant: () => true,
    // Without a comparison, each run resets the service once.
    ignore: ['op'],
    compareData: false,
    ...options,
  });
}

it('makes 20 runs in all with a slow service, and says what they left out', async () => {
  const write = vi.spyOn(process.stderr, 'write').mockReturnValue(true);
  // Newer versions of Node.js append in one step, so the plan for a single append would be finished.
  const appendThrice = async (text: string) => {
    for (let nth = 0; nth < 3; nth++) await append(text);
  };
  const { runs, limits, coverage } = await search(1_000, appendThrice);
  // One more reset checks the initial state.
  expect([runs, resets]).toEqual([20, 21]);
  expect(limits?.join()).toMatch(/time limit ended.*fewer than 30 runs had real concurrency/);
  expect(coverage?.isFinished).toBe(false);
  expect(write.mock.lastCall?.[0]).toMatch(/partial search, no failure in 20 runs/);
});

it('ends with the first run that exceeds 2.5 seconds', async () => {
  expect([(await search(70, append)).runs, resets]).toEqual([36, 37]);
});

it('ignores the time if `runs` is set', async () => {
  expect(await search(1_000, append, { runs: 60 })).toMatchObject({ runs: 60, limits: [] });
});

it('finds a lost update with a slow service', async () => {
  const op = async (text: string) => writeFile(file, (await readFile(file, 'utf8')) + text);
  const result = search(1_000, op, {
    invariant: async (_, calls) => (await readFile(file)).length === calls.length,
  });
  await expect(result).rejects.toThrow('invariant does not hold');
});

it('runs random calls even in the shortest search', async () => {
  const runBlind = vi.spyOn(Runner.prototype, 'randomSchedule');
  await search(1_000, (text) => readFile(file).then(() => append(text)));
  expect(runBlind).toHaveBeenCalledTimes(2);
});

it('only shortens the sequence of scheduled runs with a slower service', async () => {
  const attempt = vi.spyOn(Runner.prototype, 'attemptFully');
  async function sequence(resetMs: number, options = {}) {
    attempt.mockClear();
    await search(resetMs, (text) => readFile(file).then(() => append(text)), options);
    const runs = (await Promise.all(attempt.mock.results.map(({ value }) => value))).map(
      ({ run }) => run as Run,
    );
    return runs.filter((run) => !run.isConcurrent).map(({ plan }) => serializePlan(plan));
  }
  const full = await sequence(0, { runs: 60 });
  for (const resetMs of [70, 1_000]) {
    const short = await sequence(resetMs);
    expect(short.length).toBeGreaterThanOrEqual(10);
    expect(short.length).toBeLessThan(full.length);
    expect(short).toEqual(full.slice(0, short.length));
  }
});

it('makes the same runs after a finding, however long its shrinking takes', async () => {
  const attempt = vi.spyOn(Runner.prototype, 'attemptOnce');
  const op = async (text: string) => writeFile(file, (await readFile(file, 'utf8')) + text);
  async function sequence(resetMs: number) {
    attempt.mockClear();
    const result = search(resetMs, op, {
      runs: 20,
      invariant: async (_, calls) => (await readFile(file)).length === calls.length,
    });
    await expect(result).rejects.toThrow('invariant does not hold');
    return attempt.mock.calls.map(([plan]) => serializePlan(plan));
  }
  expect(await sequence(3_000)).toEqual(await sequence(0));
});

it('is inconclusive without evidence, however little time there was', async () => {
  const result = search(1_000, () => readFile(join(directory, 'missing')));
  await expect(result).rejects.toThrow(/^race: inconclusive[^]*ENOENT/);
});
