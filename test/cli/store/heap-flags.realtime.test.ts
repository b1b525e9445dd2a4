// What V8 and glibc make of what a replica is given.

import { execFileSync } from 'node:child_process';
import { expect, it } from 'vitest';
import { heapEnvironment, heapFlags } from '../../../src/cli/store/heap-flags.ts';

/** The nursery is a part of it. */
function heapLimit(env: NodeJS.ProcessEnv, flags: string[] = []): number {
  const argv = [...flags, '-p', 'v8.getHeapStatistics().heap_size_limit'];
  return Number(execFileSync(process.execPath, argv, { env, encoding: 'utf8' }));
}

it('Node knows them, and the nursery is smaller than it would be', () => {
  expect(heapLimit({}, heapFlags({}))).toBeLessThan(heapLimit({}));
});

it.each(['--max-semi-space-size=32', '--max_semi_space_size=32'])("the user's %s holds", (size) => {
  const env = { NODE_OPTIONS: size };
  expect(heapLimit(env, heapFlags(env))).toBe(heapLimit(env));
});

/** Frees 100 buffers of 1 MiB that lie between short ones, and prints how many MiB the process has grown. */
const BURST = `
  const collect = () => (gc(), gc());
  Buffer.alloc(8 << 20, 1);
  collect();
  const before = process.memoryUsage.rss();
  const pairs = Array.from({ length: 100 }, () => [Buffer.alloc(1 << 16, 1), Buffer.alloc(1 << 20, 1)]);
  for (const pair of pairs) pair.pop();
  collect();
  (process.memoryUsage.rss() - before) >> 20`;

it.runIf(process.platform === 'linux')('the memory of long buffers goes back to the system', () => {
  const argv = ['--expose-gc', '-p', BURST];
  const kept = execFileSync(process.execPath, argv, { env: heapEnvironment({}), encoding: 'utf8' });
  expect(Number(kept)).toBeLessThan(50);
});

it("the user's threshold for long buffers holds", () => {
  const env = { MALLOC_MMAP_THRESHOLD_: '4194304' };
  expect(heapEnvironment(env)).toEqual(env);
});
