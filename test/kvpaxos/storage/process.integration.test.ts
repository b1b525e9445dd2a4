// Kills a real process with SIGKILL while it writes to real files.

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { formatFiles, openFiles } from '../../../src/kvpaxos/runtime/files/files.ts';
import { IDENTITY, promise } from './arbitrary.ts';

const WRITER = fileURLToPath(new URL('fixtures/disk-writer.ts', import.meta.url));
const NODE_ARGUMENTS = ['--import', 'tsx', '-C', '@linlab/source', WRITER];

/**
 * Runs the writer until at least `records` records are durable, kills it, and returns its last
 * durable count.
 */
async function writeUntilKilled(path: string, records: number): Promise<number> {
  const child = spawn(process.execPath, [...NODE_ARGUMENTS, path], {
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  const exit = once(child, 'exit');
  let reported = 0;
  for await (const line of createInterface({ input: child.stdout })) {
    if (!line.startsWith('found')) reported = Number(line);
    if (reported >= records) child.kill('SIGKILL');
  }
  expect(await exit).toEqual([null, 'SIGKILL']);
  return reported;
}

test('durable records survive SIGKILL, and the killed process’s lock is released', async () => {
  const path = await mkdtemp(join(tmpdir(), 'linlab-killed-'));
  await formatFiles(path, { records: [IDENTITY], snapshot: null }, { segmentBytes: 1 << 13 });
  let durableCount = 1;
  // The second round spans several segments.
  for (const count of [1, 400]) {
    const reported = await writeUntilKilled(path, count);
    const { recovery, close } = await openFiles(path, () => undefined, { segmentBytes: 1 << 13 });
    await close();
    const { records, isDoubtful } = recovery.contents;
    expect(isDoubtful).toBe(false);
    expect(records.length).toBeGreaterThanOrEqual(durableCount + reported);
    const added = records.slice(durableCount);
    expect(added).toEqual(added.map((_, index) => promise(index + 1)));
    durableCount = records.length;
  }
  await rm(path, { recursive: true });
}, 300_000);
