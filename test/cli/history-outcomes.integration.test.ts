// Tests that `linlab check` and `porcupine-ts check` withdraw the same verdicts.

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { runInProcess } from '../../checker/test/cli/run.ts';
import { rows } from '../../checker/test/formats/verdict.ts';
import { createCliHarness } from './cli-harness.ts';

const cli = createCliHarness();
afterAll(cli.clear);

const write = (name: string, text: string): string => join(cli.folder, cli.write(name, text));

const HEADER = 'op,value,start,end,error\n';
const AMBIGUOUS = `${HEADER}write,1,0,1,\nread,,2,3,E42`;
const LOST = `0 :invoke :write 1\n0 :ok :write 1\n${['1', 'nil'].map((value) => `0 :invoke :read nil\n0 :ok :read ${value}\n`).join('')}`;

describe.each([
  ['linlab', (args: string[]) => cli.run(...args, '--spec', 'register')],
  ['porcupine-ts', runInProcess],
])('%s check', (_, run) => {
  it.each([
    [2, "--outcomes 'E42=MEANING'", AMBIGUOUS, []],
    [1, 'read', AMBIGUOUS, ['--outcomes', 'E42=missing']],
    [0, 'linearizable', AMBIGUOUS, ['--outcomes', 'E42=unknown']],
    [1, "--outcomes 'VOID=missing'", `${HEADER}read,VOID,0,1,\nwrite,1,2,3,`, []],
    [2, 'No operation was checked', `${HEADER}write,1,0,1,timeout`, []],
    [2, '--initial 0', `${HEADER}read,0,0,1,\nwrite,1,2,3,`, []],
    [0, 'linearizable', `${HEADER}read,0,0,1,\nwrite,1,2,3,`, ['--initial', '0']],
    [1, 'value-never-written', `${HEADER}read,0,0,1,\nwrite,1,2,3,`, ['--initial', 'null']],
    [1, 'hint: if the object had an initial value', `${HEADER}read,7,0,1,\nwrite,1,2,3,`, []],
    [
      0,
      'warning: the pass depends on',
      '0 :invoke :write 1\n0 :ok :write 1\n0 :invoke :read nil\n0 :fail :read nil :odd\n',
      [],
    ],
    [0, 'With --nil absent', LOST, []],
    [2, 'choose --nil absent', LOST, ['--strict']],
  ])('exits with %i and prints %j', async (code, message, text, flags) => {
    const result = await run(['check', write('history', text), ...flags]);
    expect(result).toMatchObject({ code, stdout: expect.stringContaining(message) });
  });
});

it('shows a withdrawn verdict on the HTML page', async () => {
  const page = write('page.html', '');
  await runInProcess(['check', write('history', AMBIGUOUS), '--html', page]);
  expect(readFileSync(page, 'utf8')).toMatch(/Unknown: ambiguous.*E42/s);
});

it.each([
  ['a', 0],
  ['', 1],
])('linlab checks keys that start as "", with a last read of %j', async (value, code) => {
  const text = rows(
    { op: 'get', key: 'k', value: '' },
    { op: 'append', key: 'k', value: 'a' },
    { op: 'get', key: 'k', value },
  );
  expect(await cli.run('check', write('history', text), '--spec', 'kv')).toMatchObject({ code });
});
