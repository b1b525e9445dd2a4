// Bundling must still work after the esbuild service process dies, which happens on Ctrl-C in a
// terminal.

// @module-tag own-process

import { readdirSync, readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { buildWithRestart } from '../../../src/platform/esbuild.ts';
import { missing } from '../../support/prerequisites.ts';

const readText = (path: string): string => readFileSync(path, 'utf8');

function listChildPids(): number[] {
  const threads = readdirSync('/proc/self/task');
  const lists = threads.map((thread) => readText(`/proc/self/task/${thread}/children`));
  return lists.flatMap((list) => list.split(' ').filter((id) => id !== '')).map(Number);
}

async function buildSample(): Promise<string | undefined> {
  const stdin = { contents: 'console.log(1 + 1)' };
  const { outputFiles } = await buildWithRestart({
    stdin,
    write: false as const,
    logLevel: 'silent',
  });
  return outputFiles[0]?.text;
}

test.skipIf(missing('proc'))(
  'buildWithRestart restarts esbuild after its service process is killed',
  async () => {
    const text = await buildSample();
    expect(text).toContain('console.log');
    const services = listChildPids().filter((id) =>
      readText(`/proc/${String(id)}/cmdline`).includes('esbuild'),
    );
    expect(services).toHaveLength(1);
    for (const id of services) process.kill(id, 'SIGKILL');
    expect(await buildSample()).toBe(text);
  },
);
