// Tests which crashes `linlab compare` takes for the same failure after an edit.

import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { spawnLinlab } from './child-processes.ts';
import { createCliHarness } from './cli-harness.ts';

const cli = createCliHarness();
afterAll(cli.clear);

const pathOf = (file: string) => JSON.stringify(join(import.meta.dirname, '../..', file));

/** Runs a campaign on an object whose timer throws in the last of `lines`. */
async function crashWith(out: string, ...lines: string[]) {
  const module = cli.write(
    `${out}.ts`,
    [
      `import { defineSystem, fc } from ${pathOf('src/index.ts')};`,
      `import { kvModel } from ${pathOf('checker/src/index.ts')};`,
      `function flush(log, index) {\n${lines.join('\n')}\n}`,
      'export const system = defineSystem({',
      "  name: 'store', model: kvModel, operations: { get: { key: fc.constant('x') } },",
      '  open: () => ({}),',
      '  perform: () => new Promise((resolve) => { setTimeout(flush, 1); setTimeout(resolve, 2, null); }),',
      '});',
    ].join('\n'),
  );
  const flags = ['--cases', '1', '--seed', '1', '--workers', '1', '--no-shrink', '--out', out];
  expect(await spawnLinlab(cli.folder, 'run', '--system', module, ...flags).ended).toBe(1);
}

const MISSING = "if (!log) throw new Error('missing');";
const compare = async (out: string) => (await cli.run('compare', 'before', out)).code;

beforeAll(() => crashWith('before', MISSING));

it.each([
  ['longer', "if (!log) throw new Error('missing checksum');"],
  ['elsewhere', "if (!index) throw new Error('missing');"],
])('a crash is new if its error is %s', async (out, line) => {
  await crashWith(out, '', line);
  expect(await compare(out)).toBe(1);
});

it('a crash that has moved is the same only while its run record shows that', async () => {
  await crashWith('moved', '// An added line.', MISSING);
  expect(await compare('moved')).toBe(0);
  rmSync(join(cli.folder, 'moved', 'runs'), { recursive: true });
  expect(await compare('moved')).toBe(1);
});
