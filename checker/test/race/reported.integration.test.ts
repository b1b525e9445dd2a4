/**
 * Runs small reproductions of publicly reported races, if the external data directory is available.
 * Each race must be found within a median of 200 runs, and its fixed version must pass.
 */

// @module-tag sampled

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { build } from 'esbuild';
import * as fc from 'fast-check';
import { afterAll, describe, expect, it } from 'vitest';
import { race } from '../../src/race/index.ts';
import type { Calls, ReferenceImplementation, RaceOptions, Slow } from '../../src/race/index.ts';
import { filesIn, recordedDir } from '../recorded.ts';
import { deepOnly, runs } from '../../../test/support/runs.ts';
import { SEED } from '../../../test/support/seed.ts';
import { messageOf } from './message-of.ts';

type Subject = Record<string, (...args: unknown[]) => unknown>;

interface ReportedRace {
  wrong(slow: Slow): Subject;
  right(slow: Slow): Subject;
  readonly calls: Calls<Subject>;
  readonly reference?: () => ReferenceImplementation<Subject>;
}

interface RaceOverrides {
  readonly calls?: Calls<Subject>;
  readonly then?: Calls<Subject>;
  readonly mayRefuse?: (result: unknown) => boolean;
  readonly constantResults?: boolean;
  /** Adapts the object to the way its callers use it. */
  readonly as?: (object: Subject) => Subject;
}

/** Extra options for races that the default calls do not expose or cannot judge. */
const OVERRIDES: Readonly<Record<string, RaceOverrides>> = {
  'pool-timeout-all': { mayRefuse: (result) => result === 'try later', then: { page: [] } },
  'upsert-nested': { constantResults: true },
  // Callers do not await a search, but the results of the last one must end up displayed.
  'search-box-naive': {
    calls: { search: [fc.constantFrom('a', 'ab')] },
    then: { read: [] },
    as: (box) => ({
      search: (text) => void box['search']?.(text),
      read: () => box['read']?.(),
    }),
  },
};

/**
 * Replay strings for fixed versions that are still not linearizable. The cache keeps an old value
 * until the write is acknowledged, so a client can read the new value from the table and then the
 * old one from the cache.
 */
const INCOMPLETE_FIXES: Readonly<Record<string, string>> = {
  'joined-flight':
    '[["state","a"],["state","a"]] [["launch","a","up"],["state","a"],["launch","a","down"]] @ A1:db.get? B3:db.put=',
};

const [FIXED_RUNS = 60] = deepOnly(2000);

const directory = mkdtempSync(join(tmpdir(), 'reported-races-'));
afterAll(() => rmSync(directory, { recursive: true }));

/**
 * Bundles and imports a reproduction. It is outside the repository, so it cannot resolve packages
 * itself.
 */
async function load(file: string): Promise<ReportedRace> {
  const outfile = join(directory, `${basename(file, '.ts')}.mjs`);
  const nodePaths = [fileURLToPath(new URL('../../../node_modules', import.meta.url))];
  const options = { bundle: true, platform: 'node', format: 'esm', nodePaths } as const;
  await build({ entryPoints: [file], outfile, conditions: ['@linlab/source'], ...options });
  return (await import(pathToFileURL(outfile).href)) as ReportedRace;
}

async function runRace(
  name: string,
  reproduction: ReportedRace,
  variant: 'wrong' | 'right',
  options: Pick<RaceOptions<Subject>, 'seed' | 'runs' | 'replay'>,
) {
  const { as = (object: Subject) => object, ...overrides } = OVERRIDES[name] ?? {};
  const { calls, reference } = reproduction;
  const extraOptions = { ...(reference !== undefined && { reference }), ...overrides };
  const object = (slow: Slow): Subject => as(reproduction[variant](slow));
  return messageOf(race({ object, calls, ...extraOptions, ...options, keep: false }));
}

if (recordedDir === null) {
  describe('reported races', () => {
    it.skip('skipped: no recorded histories', () => undefined);
  });
} else {
  const dir = recordedDir;
  const files = filesIn(dir, 'races');
  describe.each(files.map((file) => [basename(file, '.ts'), file]))('%s', (name, file) => {
    it('finds the reported race and gives the expected result for its fix', async () => {
      const reproduction = await load(join(dir, file));
      const runsToFailure: number[] = [];
      for (let seed = 0; seed < runs(5); seed++) {
        const message = await runRace(name, reproduction, 'wrong', {
          seed: SEED + seed * 1000,
          runs: runs(1000, 200),
        });
        runsToFailure.push(Number(/Found in run (\d+)/.exec(message)?.[1]));
      }
      const [median = NaN] = runsToFailure
        .sort((a, b) => a - b)
        .slice(Math.floor(runsToFailure.length / 2));
      expect(median, runsToFailure.join()).toBeLessThanOrEqual(200);
      const replay = INCOMPLETE_FIXES[name];
      const options = replay === undefined ? { runs: FIXED_RUNS } : { replay };
      const message = await runRace(name, reproduction, 'right', options);
      if (replay === undefined) expect(message).toBe('nothing was found');
      else expect(message).toContain('state("a") returns "up", which is impossible');
    });
  });
}
