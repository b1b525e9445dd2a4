/** Tests the scheduling of `node:fs` in a listed directory. */

import { mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { open, readFile, readdir, rename, writeFile } from 'node:fs/promises';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { afterAll, describe, expect, it } from 'vitest';
import { race } from '../../../src/race/index.ts';
import { messageOf } from '../message-of.ts';
import { useFewSamples } from './few-samples.ts';
import { PASSED, SEARCH } from './search.ts';

// Both libraries save the functions of node:fs when they are loaded.
const require = createRequire(import.meta.url);
const lockfile = require('proper-lockfile');
const writeFileAtomic = require('write-file-atomic');

const directory = mkdtempSync(join(tmpdir(), 'race files '));
const file = join(directory, 'counter');
const reset = () => writeFileSync(file, '0');

const search = (op: () => unknown, service: string | URL = directory) =>
  messageOf(
    race({ ...SEARCH, services: [service], reset, object: () => ({ op }), calls: { op: [] } }),
  );

async function increment(write: (path: string, text: string) => Promise<void> = writeFile) {
  const count = Number(await readFile(file, 'utf8')) + 1;
  await write(file, String(count));
  return count;
}

afterAll(() => rmSync(directory, { recursive: true }));

useFewSamples();

describe('race with files', () => {
  it('finds a lost update, and shows the operations with their source lines', async () => {
    expect(await search(increment, pathToFileURL(directory))).toMatch(
      /^not linearizable[^]*\[4\] \w: write(File)? counter.*\n.*files\.realtime\.test\.ts:\d+/,
    );
  });

  it('finds that an atomic write does not prevent a lost update', async () => {
    expect(await search(() => increment(writeFileAtomic))).toMatch(
      /Expected 2, but got 1[^]*⇒ 0\b[^]*rename (counter\.\d+) counter[^]*write \1 1\b/,
    );
  });

  it('finds two writers that share a temporary file', async () => {
    const op = () =>
      writeFile(`${file}.tmp`, '1')
        .then(() => rename(`${file}.tmp`, file))
        .then(() => 'saved');
    expect(await search(op)).toMatch(/throws Error: ENOENT/);
  });

  it('passes with a lock file', async () => {
    const op = async () => {
      const release = await lockfile.lock(file, {
        retries: { retries: 100, minTimeout: 10, maxTimeout: 50 },
      });
      return increment().finally(release);
    };
    expect(await search(op)).toBe(PASSED);
  });

  it('schedules a directory that is listed through a symbolic link', async () => {
    symlinkSync(directory, join(directory, 'link'));
    expect(await search(increment, join(directory, 'link'))).toMatch(/^not linearizable/);
  });

  it('schedules a file that was opened before the race', async () => {
    const handle = await open(file, 'w+');
    const op = async () => {
      const count = Number(String((await handle.read(Buffer.alloc(1), 0, 1, 0)).buffer));
      await handle.write(String((count + 1) % 10), 0);
      return count;
    };
    expect(await search(op).finally(() => handle.close())).toMatch(
      /^not linearizable[^]*read counter[^]*write counter/,
    );
  });

  it('is inconclusive if the calls use another directory', async () => {
    expect(await search(() => readdir(directory), join(directory, 'other'))).toMatch(
      /^race: inconclusive[^]*no call sent a request to the service fs/,
    );
  });
});
