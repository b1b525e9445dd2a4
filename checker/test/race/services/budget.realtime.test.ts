/** Tests the length of a default search with services, on a clock that only `reset` and the calls advance. */

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { appendFile, readFile, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { afterAll, afterEach, expect, it, vi } from 'vitest';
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
  expect(write.mock.lastCall?.[0]).toMatch(/\d sequential runs for learning; 4 runs with real/);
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

it('keeps its time limit if the planned calls cost much more than random ones', async () => {
  // Planned calls repeat their arguments, which random calls rarely do.
  let first: string | undefined;
  const op = async (text: string) => {
    callMs += text === (first ??= text) ? 200 : 25;
    await readFile(file).then(() => append(text));
  };
  const { runs } = await search(0, op, { calls: { op: [fc.noBias(fc.nat()).map(String)] } });
  expect(runs).toBeGreaterThanOrEqual(20);
  // The last run may be a planned one.
  expect(callMs).toBeLessThan(2_500 + 400);
});

it('is inconclusive without evidence, however little time there was', async () => {
  const result = search(1_000, () => readFile(join(directory, 'missing')));
  await expect(result).rejects.toThrow(/^race: inconclusive[^]*ENOENT/);
});
