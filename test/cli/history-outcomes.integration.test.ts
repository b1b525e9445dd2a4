// Tests that `linlab check` and `porcupine-ts check` give and withdraw the same verdicts.

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { MODEL_NAMES } from '../../checker/src/formats/history-file.ts';
import { readHistory } from '../../checker/src/formats/index.ts';
import { writeHistory } from '../../checker/src/formats/write.ts';
import { runInProcess } from '../support/checker-cli.ts';
import { call, rows } from '../support/history-text.ts';
import { createCliHarness, parseJsonOutput } from './cli-harness.ts';

const cli = createCliHarness();
afterAll(cli.clear);

const write = (name: string, text: string): string => join(cli.folder, cli.write(name, text));

const HEADER = 'op,value,start,end,error\n';
const AMBIGUOUS = `${HEADER}write,1,0,1,\nread,,2,3,E42\nread,1,4,5,`;
const PATHS = 'client,op,path,value,start,end\n0,write,a,1,0,1\n0,write,b,2,2,3\n0,read,a,2,4,5';
const STALE = PATHS.replace('read,a,2', 'read,a,1');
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
    [2, 'has no operations. Check that', HEADER, []],
    [2, 'has no operations. Check that', '[]', ['--json']],
    [2, 'has no operations. Check that', '{"format":"lin-hist/1","model":"register"}', []],
    [2, 'has no operations. Check that', '{"format":"linlab/history@1","events":[]}', []],
    [2, 'use --key path', PATHS, []],
    [1, 'value-never-written', PATHS, ['--key', 'path']],
    [0, 'linearizable', PATHS, ['--key', 'none']],
    [2, 'depends on whether the column "path"', STALE, []],
    [1, 'stale-read', STALE, ['--no-independent']],
    [2, '--initial 0', `${HEADER}read,0,0,1,\nwrite,1,2,3,`, []],
    [0, 'linearizable', `${HEADER}read,0,0,1,\nwrite,1,2,3,`, ['--initial', '0']],
    [1, 'value-never-written', `${HEADER}read,0,0,1,\nwrite,1,2,3,`, ['--initial', 'null']],
    [1, 'hint: if the object had an initial value', `${HEADER}read,7,0,1,\nwrite,1,2,3,`, []],
    [
      2,
      '--failures observed',
      '0 :invoke :write 1\n0 :ok :write 1\n0 :invoke :read nil\n0 :fail :read nil :odd\n',
      [],
    ],
    [2, 'Use --nil absent', LOST, []],
    [0, 'linearizable', `${LOST}:audit :ok :scan 1\n`, ['--nil', 'anything', '--skip', 'scan']],
  ])('exits with %i and prints %j', async (code, message, text, flags) => {
    const result = await run(['check', write('history', text), ...flags]);
    expect(result).toMatchObject({ code, stdout: expect.stringContaining(message) });
  });
});

it.each([
  [2, '--key path', PATHS],
  [2, 'may depend', STALE],
  [1, 'violation', PATHS.replace('read,a,2', 'read,a,3')],
])(
  'linlab exits with %i for a weaker guarantee and a possible key',
  async (code, message, text) => {
    const result = await cli.run('check', write('history', text), '--guarantee', 'sequential');
    expect(result).toMatchObject({ code, stdout: expect.stringContaining(message) });
  },
);

it('porcupine-ts keeps a failed final read when it tries a key for --eventual', async () => {
  const text = [
    'client,op,path,value,start,end,status',
    '0,add,a,1,0,1,ok',
    '1,add,b,2,2,3,ok',
    '1,read,b,2,4,5,ok',
    '0,read,a,0,6,7,ok',
    '0,read,a,,8,9,fail',
  ].join('\n');
  const { stdout } = await runInProcess(['check', write('history', text), '--eventual', '--json']);
  expect(JSON.parse(stdout)).toMatchObject({ verdict: 'unknown', cause: 'ambiguous' });
});

it('shows the question about a possible key on the HTML page', async () => {
  const page = write('page.html', '');
  await runInProcess(['check', write('history', PATHS.replace('path', '<b>')), '--html', page]);
  expect(readFileSync(page, 'utf8')).toMatch(
    /Unknown: ambiguous[^]*whether the column [^\n]*&(lt|#60);b/,
  );
});

it('porcupine-ts reports no anomaly for a withdrawn violation of --eventual', async () => {
  const text = 'op,path,value,start,end\nadd,a,1,0,1\nadd,b,2,2,3\nread,a,1,4,5\nread,b,2,6,7';
  const { stdout } = await runInProcess(['check', write('history', text), '--eventual', '--json']);
  expect(JSON.parse(stdout)).toMatchObject({ cause: 'ambiguous', anomaly: null, core: [] });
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

const PAIRS =
  call(0, 'write', '[1 5]') + call(0, 'write', '[2 6]') + call(0, 'read', '[1 nil]', '[1 5]');

it.each([
  ['independent registers', PAIRS, [], 0],
  [
    'a stale independent register',
    PAIRS + call(0, 'write', '[1 7]') + call(0, 'read', '[1 nil]', '[1 5]'),
    [],
    1,
  ],
  ['a register of pairs', PAIRS, ['--no-independent'], 1],
  ['a queue', `${HEADER}enq,1,10,11,\nenq,2,12,13,\ndeq,2,14,15,`, [], 1],
  [
    'a converging counter',
    'client,op,value,start,end\n0,add,1,0,1\n1,read,0,2,3\n1,read,1,4,5',
    ['--eventual'],
    0,
  ],
  ['a counter', `${HEADER}add,1,0,1,\nread,6,2,3,`, ['--initial', '5'], 0],
  ['a failed write', call(0, 'write', '1', '1', 'fail') + call(0, 'read', 'nil', '1'), [], 1],
])('both commands report the same result for %s', async (_, text, flags, code) => {
  const args = ['check', write('history', text), '--json', ...flags];
  const { model, verdict, anomaly, explanation, warnings } = JSON.parse(
    (await runInProcess(args)).stdout,
  );
  const result = await cli.run(...args);
  expect(result.code).toBe(code);
  expect(parseJsonOutput(result)).toMatchObject({
    spec: model,
    verdict,
    warnings,
    ...(code === 1 && { classification: anomaly, explanation }),
  });
});

it('linlab offers every model of the checker', async () => {
  const { stderr } = await cli.run('check', 'history', '--spec', 'heap');
  expect(stderr.split(/[\s,.]+/)).toEqual(expect.arrayContaining([...MODEL_NAMES]));
});

it('linlab numbers the conflicting events of a table as in its own format', async () => {
  const text = `${HEADER}write,3,0,,\nwrite,1,0,10,\nwrite,2,20,30,\nread,2,30,40,\nread,1,40,50,`;
  const conflictOf = async (history: string): Promise<unknown> =>
    parseJsonOutput(
      await cli.run('check', write('history', history), '--spec', 'register', '--json'),
    )['conflict'];
  expect(await conflictOf(text)).toEqual([1, 3, 6]);
  expect(await conflictOf(writeHistory(readHistory(text, 'h'), 'linlab'))).toEqual([1, 3, 6]);
});
