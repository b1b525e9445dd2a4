/** Tests `porcupine-ts check --isolation`. */

import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { run } from '../cli/run.ts';
import { simulate, toEdn } from './simulate.ts';

const directory = mkdtempSync(join(tmpdir(), 'isolation-'));
afterAll(() => rmSync(directory, { recursive: true }));

const WRITE_SKEW = `{:type :ok :process 0 :value [[:r :x []] [:append :y 1]]}
{:type :ok :process 1 :value [[:r :y []] [:append :x 1]]}
{:type :ok :process 2 :value [[:r :x [1]] [:r :y [1]]]}`;

const check = (input: string, ...flags: string[]) =>
  run(['check', '-', '--isolation', ...flags], { input });

it('exits with 1 at a level that forbids the anomaly, and writes a diagram', async () => {
  const page = join(directory, 'page.html');
  const { code, stdout } = await check(WRITE_SKEW, 'serializable', '--html', page);
  expect([code, stdout.split('\n')[0]]).toEqual([1, 'serializable: violated by G2-item']);
  expect(stdout).toContain('T2 (process 1, line 2)');
  expect(readFileSync(page, 'utf8').match(/<path class="edge rw"/g)).toHaveLength(2);
});

it('exits with 0 at a level that allows it, and prints JSON', async () => {
  const { code, stdout } = await check(WRITE_SKEW, 'snapshot-isolation', '--json');
  expect(code).toBe(0);
  expect(JSON.parse(stdout)).toMatchObject({
    format: 'porcupine-ts/isolation@1',
    verdict: 'valid',
    allowedAnomalies: [{ name: 'G2-item' }],
  });
});

it('exits with 2 without evidence, and with 254 for a malformed step', async () => {
  expect((await check('', 'serializable')).code).toBe(2);
  expect((await check('{:type :ok :value [[:r 1 nil]]}', 'serializable', '--strict')).code).toBe(2);
  const { code, stderr } = await check('\n{:type :ok :value [[:r]]}', 'serializable');
  expect([code, stderr]).toEqual([
    254,
    expect.stringContaining('<stdin>:2: ["r",null] is not a step'),
  ]);
});

it('suggests --initial for a value that nobody wrote, and accepts one value', async () => {
  const input = '{:type :ok :value [[:r :x 100] [:w :x 90]]} {:type :ok :value [[:r :x 90]]}';
  expect((await check(input, 'serializable')).stdout).toMatch(/never-written[^]*hint: .*--initial/);
  expect(await check(input, 'serializable', '--initial', '100')).toMatchObject({
    code: 0,
    stderr: '',
  });
  expect(await check(input, 'serializable', '--initial', '{"x":100}')).toMatchObject({
    code: 254,
    stderr: expect.stringContaining('record a first transaction'),
  });
});

it('reads a large file in parts, with the same line numbers', async () => {
  const file = join(directory, 'large.edn');
  const events = [
    ...simulate({
      seed: 1,
      action: 'append',
      count: 80_000,
      clients: 5,
      keys: 10,
      writesPerKey: 32,
    }),
  ];
  const text = `${events.map(toEdn).join('')}{:type :ok :process 0 :value [[:r 0 [0]]]}\n`;
  expect(text.length).toBeGreaterThan(16 * 2 ** 20);
  writeFileSync(file, text);
  const { code, stdout } = await run(['check', file, '--isolation', 'read-uncommitted']);
  expect([code, stdout]).toEqual([1, expect.stringContaining('T1 (process 0, line 160001)')]);
});
