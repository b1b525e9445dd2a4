/** Tests `porcupine-ts check --isolation`. */

import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { afterAll, expect, it } from 'vitest';
import { run } from '../../../test/support/checker-cli.ts';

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
  const missed = await check(
    '{:type :ok :value [[:w 1 2]]} {:type :ok :value [[:r 1 nil]]}',
    'serializable',
  );
  expect([missed.code, missed.stdout]).toEqual([2, expect.stringContaining('drops every write')]);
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

it('prints what it ignored, and exits with 2 if the search reaches its limit', async () => {
  const input = `{:process :nemesis :type :info :f :kill} {:type :ok :value [[:w 1 1]]}
    {:type :ok :value [[:w 1 2]]} {:type :ok :value [[:r 1 1]]}`;
  const { code, stdout, stderr } = await check(input, 'serializable', '--max-states', '1');
  expect([code, stderr]).toEqual([2, '']);
  expect(stdout).toMatch(/unknown: .*step limit[^]*1 event of the non-client process :nemesis/);
});

it(
  'reads a file larger than the heap, whether it is plain, compressed, piped or cut off',
  { tags: 'search' },
  async () => {
    const file = join(directory, 'large');
    const lines = Array.from(
      { length: 4000 },
      (_, id) =>
        `{:type :ok :value [[:append "a long name of key ${id}" 1]] :log "${'x'.repeat(12_000)}"}\n`,
    );
    const text = `${lines.join('')}{:type :ok :value [[:r 0 [0]]]}`;
    for (const [name, input, exitCode, output] of [
      [file, text, 1, 'T1 (line 4001)'],
      [file, gzipSync(text), 1, 'T1 (line 4001)'],
      ['-', text, 1, 'T1 (line 4001)'],
      [file, text.slice(0, -1), 254, 'large:4001:1: unclosed'],
      ['-', gzipSync(WRITE_SKEW).subarray(0, -9), 254, 'truncated'],
      [
        '-',
        Buffer.concat([gzipSync(WRITE_SKEW), Buffer.of(0), gzipSync('{}')]),
        254,
        'more data follows',
      ],
    ] as const) {
      if (name === file) writeFileSync(file, input);
      const { code, stdout, stderr } = await run(['check', name, '--isolation', 'serializable'], {
        input,
        heapMegabytes: 32,
      });
      expect([code, stdout + stderr]).toEqual([exitCode, expect.stringContaining(output)]);
    }
  },
);
