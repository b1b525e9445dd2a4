// What V8 makes of the flags that a replica is given.

import { execFileSync } from 'node:child_process';
import { expect, it } from 'vitest';
import { heapFlags } from '../../../src/cli/store/heap-flags.ts';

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
