// Tests that the memory settings for replica processes have the intended effect on V8 and glibc.
// @module-tag conformance

import { execFileSync } from 'node:child_process';
import { expect, it } from 'vitest';
import { heapEnvironment, heapFlags } from '../../../src/cli/store/heap-flags.ts';

/**
 * Returns the V8 heap size limit of a new Node.js process. The limit includes the young generation.
 */
function heapLimit(env: NodeJS.ProcessEnv, flags: string[] = []): number {
  const argv = [...flags, '-p', 'v8.getHeapStatistics().heap_size_limit'];
  return Number(execFileSync(process.execPath, argv, { env, encoding: 'utf8' }));
}

it('the replica heap flags lower the V8 heap size limit', () => {
  expect(heapLimit({}, heapFlags({}))).toBeLessThan(heapLimit({}));
});

it.each(['--max-semi-space-size=32', '--max_semi_space_size=32'])(
  '%s in NODE_OPTIONS takes precedence over the replica heap flags',
  (size) => {
    const env = { NODE_OPTIONS: size };
    expect(heapLimit(env, heapFlags(env))).toBe(heapLimit(env));
  },
);

/**
 * A script that allocates 100 buffers of 1 MiB between smaller buffers, frees the large ones, and
 * prints the RSS growth in MiB.
 */
const ALLOCATION_BURST_SCRIPT = `
  const collect = () => (gc(), gc());
  Buffer.alloc(8 << 20, 1);
  collect();
  const before = process.memoryUsage.rss();
  const pairs = Array.from({ length: 100 }, () => [Buffer.alloc(1 << 16, 1), Buffer.alloc(1 << 20, 1)]);
  for (const pair of pairs) pair.pop();
  collect();
  (process.memoryUsage.rss() - before) >> 20`;

it.runIf(process.platform === 'linux')(
  'a process with the replica environment returns freed large buffers to the operating system',
  () => {
    const argv = ['--expose-gc', '-p', ALLOCATION_BURST_SCRIPT];
    const retainedMiB = execFileSync(process.execPath, argv, {
      env: heapEnvironment({}),
      encoding: 'utf8',
    });
    expect(Number(retainedMiB)).toBeLessThan(50);
  },
);

it('heapEnvironment keeps a MALLOC_MMAP_THRESHOLD_ set by the user', () => {
  const env = { MALLOC_MMAP_THRESHOLD_: '4194304' };
  expect(heapEnvironment(env)).toEqual(env);
});
