/** Tests the names of damage to files and keys whose own names are generated. */

// @module-tag own-process

import { mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { readFile, readdir, unlink } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, expect, it, vi } from 'vitest';
import type { RaceError } from '../../../src/race/index.ts';
import { randomLetters } from '../random-letters.ts';
import { useFewSamples } from './few-samples.ts';
import type { Options } from './verdicts.ts';
import { raceOn, search, useService } from './verdicts.ts';

const directory = mkdtempSync(join(tmpdir(), 'race-names-'));
const index = join(directory, 'index');
const create = (name: string): void => writeFileSync(join(directory, name), name.charAt(0));

function reset(): void {
  rmSync(directory, { recursive: true });
  mkdirSync(directory);
  writeFileSync(index, '{}');
}

useFewSamples();
useService({ services: [directory], reset, compareData: true });
afterEach(() => void vi.restoreAllMocks());
afterAll(() => rmSync(directory, { recursive: true }));

const damageOf = (op: () => Promise<void>): Promise<unknown> =>
  raceOn(op).then(
    () => [],
    (error: RaceError) => error.findings?.map(({ damage }) => damage?.toSorted()) ?? error,
  );

it('lists extra files once for each prefix', async () => {
  const op = async (): Promise<void> => {
    if ((await readdir(directory)).length > 1) return;
    for (const prefix of ['thumb', 'up']) create(`${prefix}-${randomLetters()}.bin`);
  };
  expect(await damageOf(op)).toEqual([['thumb-*.bin (extra rows)', 'up-*.bin (extra rows)']]);
});

it('lists a missing file once', async () => {
  const op = async (): Promise<void> => {
    const before = await readdir(directory);
    if (readdirSync(directory).length === before.length) create(`up-${randomLetters()}.bin`);
  };
  expect(await damageOf(op)).toEqual([['up-*.bin (missing rows)']]);
});

it('lists a lost entry with a generated key once', async () => {
  const op = async (): Promise<void> => {
    const entries: object = JSON.parse(await readFile(index, 'utf8'));
    writeFileSync(index, JSON.stringify({ ...entries, [randomLetters()]: true }));
  };
  expect(await damageOf(op)).toEqual([['index.value.*']]);
});

it('names an error without the path of the listed directory', async () => {
  const op = async (): Promise<void> => {
    if ((await readdir(directory)).includes('index')) await unlink(index);
  };
  expect(await damageOf(op)).toEqual([
    ["Error: ENOENT: no such file or directory, unlink '<fs>/index'"],
  ]);
});

/** Returns the output of a search that is slow enough to announce its unconfirmed failures. */
async function slowOutputOf(op: (n: number) => unknown, options: Options): Promise<string> {
  const now = performance.now.bind(performance);
  let leadMs = 0;
  vi.spyOn(performance, 'now').mockImplementation(() => now() + leadMs);
  const write = vi.spyOn(process.stderr, 'write').mockReturnValue(true);
  const message = await search(op, { ...options, reset: () => ((leadMs = 3_000), reset()) });
  return write.mock.calls.join('') + message;
}

it('does not announce an open question as a possible failure', async () => {
  const op = async (n: number): Promise<string> => {
    await readdir(directory);
    create(`up-${randomLetters()}.bin`);
    return n === 2 ? 'busy' : 'ok';
  };
  const mayRefuse = (result: unknown): boolean => result === 'busy';
  const output = await slowOutputOf(op, { compareData: undefined as never, mayRefuse });
  expect(output).toContain("`ignore: ['up-*.bin']`");
  expect(output).not.toContain('possibly');
});
