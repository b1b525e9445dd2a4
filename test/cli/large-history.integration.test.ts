// Tests `check` and `recheck` on input that is larger than the heap.

import { spawnSync } from 'node:child_process';
import { gzipSync } from 'node:zlib';
import { expect, it } from 'vitest';
import { linlabArgv } from './child-processes.ts';

function run(text: string, command = ['check', '--spec', 'kv']): unknown {
  const { status, stdout, stderr } = spawnSync(
    process.execPath,
    [
      '--max-old-space-size=48',
      '--no-incremental-marking',
      ...linlabArgv(...command, '-', '--json'),
    ],
    { input: gzipSync(text, { level: 1 }), encoding: 'utf8' },
  );
  expect(stderr).toBe('');
  return { status, ...JSON.parse(stdout) };
}

const PADDING = ' '.repeat(60_000);

const read = (output: string): string =>
  `{"process":0,"type":"invoke","time":0,"input":{"kind":"get","key":"k"}},{"process":0,"type":"ok","time":0,"output":${output}}`;

/** Returns 60 MB of reads, of which the last returns `last`. */
const history = (last: string): string =>
  `{"format":"linlab/history@1","events":[${`${read('null')},${PADDING}\n`.repeat(999)}${read(last)}]}`;

it("checks linlab's format and the format of another tool", { tags: 'search' }, () => {
  const violation = { status: 1, operations: 1000, conflict: [1998] };
  expect(run(history('"a"'), ['recheck'])).toMatchObject(violation);
  const rows = Array.from(
    { length: 1000 },
    (_, id) =>
      `[0,"get","k",null,${id < 999 ? 'null' : '"a"'},${PADDING}${2 * id},${2 * id + 1}]\n`,
  );
  expect(
    run(`{"format":"lin-hist/1","model":"kv","initial":null}\n${rows.join('')}`),
  ).toMatchObject(violation);
});

it('names the last line if it is cut off or invalid', { tags: 'search' }, () => {
  for (const text of [history('"a"').slice(0, -4), history('7')])
    expect(run(text)).toMatchObject({ status: 254, where: 'standard input:1000:116' });
});

it('reports exhausted memory', () => {
  expect(
    run(`{"format":"linlab/history@1","events":[${'{},'.repeat(3_000_000)}{}]}`),
  ).toMatchObject({ status: 2, code: 'memory' });
});
