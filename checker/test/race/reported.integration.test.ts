/**
 * Races that people have reported, rebuilt small, each with its mended form: where the folder with them is
 * at hand, ../shared/data/races beside the repository. Every one is found within 200 runs in the median, and no mended form fails.
 */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { build } from 'esbuild';
import * as fc from 'fast-check';
import { afterAll, describe, expect, it } from 'vitest';
import { race } from '../../src/race/index.ts';
import type { Calls, Like, Race, Slow } from '../../src/race/index.ts';
import { filesIn, recordedDir } from '../recorded.ts';
import { runs } from '../trust/runs.ts';
import { messageOf } from './message-of.ts';

type Subject = Record<string, (...args: unknown[]) => unknown>;

interface Reported {
  wrong(slow: Slow): Subject;
  right(slow: Slow): Subject;
  readonly calls: Calls<Subject>;
  readonly like?: () => Like<Subject>;
}

interface Question {
  readonly calls?: Calls<Subject>;
  readonly then?: Calls<Subject>;
  readonly mayRefuse?: (answer: unknown) => boolean;
  /** The object as its users see it. */
  readonly as?: (object: Subject) => Subject;
}

/** Where the methods alone do not ask what was reported. */
const QUESTIONS: Readonly<Record<string, Question>> = {
  'pool-timeout-all': { mayRefuse: (answer) => answer === 'try later', then: { page: [] } },
  // Nobody waits for a search: the one that is typed last must be shown last.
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
 * Mended of what was reported, and still not linearizable: the cache keeps an old value until the writer is told
 * that it is done, and so a client that has read the new one from the table is answered the old one afterwards.
 */
const STILL_WRONG: Readonly<Record<string, string>> = {
  'joined-flight':
    '[["state","a"],["state","a"]] [["launch","a","up"],["state","a"],["launch","a","down"]] @ A1:db.get? B3:db.put=',
};

const folder = mkdtempSync(join(tmpdir(), 'reported-races-'));
afterAll(() => rmSync(folder, { recursive: true }));

/** They lie outside of the repository, where nothing is installed. */
async function load(file: string): Promise<Reported> {
  const outfile = join(folder, `${basename(file, '.ts')}.mjs`);
  const nodePaths = [fileURLToPath(new URL('../../../node_modules', import.meta.url))];
  const options = { bundle: true, platform: 'node', format: 'esm', nodePaths } as const;
  await build({ entryPoints: [file], outfile, conditions: ['@linlab/source'], ...options });
  return (await import(pathToFileURL(outfile).href)) as Reported;
}

async function ask(
  name: string,
  reported: Reported,
  which: 'wrong' | 'right',
  options: Pick<Race<Subject>, 'seed' | 'runs' | 'again'>,
) {
  const { as = (object: Subject) => object, ...question } = QUESTIONS[name] ?? {};
  const { calls, like } = reported;
  const more = { ...(like !== undefined && { like }), ...question };
  const object = (slow: Slow): Subject => as(reported[which](slow));
  return messageOf(race({ object, calls, ...more, ...options, keep: false }));
}

if (recordedDir === null) {
  describe('reported races', () => {
    it.skip('skipped: no recorded histories', () => undefined);
  });
} else {
  const dir = recordedDir;
  const files = filesIn(dir, 'races');
  describe.each(files.map((file) => [basename(file, '.ts'), file]))('%s', (name, file) => {
    it('is found, and not where it is mended', async () => {
      const reported = await load(join(dir, file));
      const found: number[] = [];
      for (let seed = 0; seed < runs(5); seed++) {
        const message = await ask(name, reported, 'wrong', { seed: seed * 1000, runs: 1000 });
        found.push(Number(/Found in run (\d+)/.exec(message)?.[1]));
      }
      const [median = NaN] = found.sort((a, b) => a - b).slice(Math.floor(found.length / 2));
      expect(median, found.join()).toBeLessThanOrEqual(200);
      const again = STILL_WRONG[name];
      const options = again === undefined ? { seed: 1, runs: runs(2000) } : { again };
      const message = await ask(name, reported, 'right', options);
      if (again === undefined) expect(message).toBe('nothing was found');
      else expect(message).toContain('answers "up" although state("a") had ended before');
    });
  });
}
