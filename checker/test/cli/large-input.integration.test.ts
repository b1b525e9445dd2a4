/** Tests `check` and `convert` on files that are larger than the heap. */

// @module-tag sampled

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { afterAll, expect, it } from 'vitest';
import { parseJsonOutput, run } from '../../../test/support/checker-cli.ts';
import { deepOnly, sampleOf } from '../../../test/support/runs.ts';

const directory = mkdtempSync(join(tmpdir(), 'large-input-'));
afterAll(() => rmSync(directory, { recursive: true }));

const FILE = join(directory, 'large');
const HEAP = { heapMegabytes: 24 };
const PADDING = ' '.repeat(20_000);

/** Returns 40 MB of writes, and then a read of a value that nobody wrote. */
const operations = (format: (f: string, value: string, time: number) => string): string[] =>
  Array.from({ length: 2000 }, (_, id) =>
    format(id < 1999 ? 'write' : 'read', `"a value that is a slice ${id}"`, 2 * id),
  );
const events = (
  format: (type: string, f: string, value: string) => string,
  separator = '\n',
): string =>
  operations(
    (f, value) => format('invoke', f, value) + PADDING + separator + format('ok', f, value),
  ).join(separator);
const toJson = (type: string, f: string, value: string): string =>
  `{"process":0,"type":"${type}","f":"${f}","value":${value}}`;
const edn = (): string =>
  events((type, f, value) => `{:process 0 :type :${type} :f :${f} :value ${value}}`);

async function expectViolation(
  name: string,
  line: number,
  input: string | Uint8Array = '',
): Promise<void> {
  expect(parseJsonOutput(await run(['check', name, '--json'], { ...HEAP, input }))).toMatchObject({
    verdict: 'violation',
    operations: 2000,
    core: [{ line }],
  });
}

const FORMATS: [name: string, line: number, generate: () => string][] = [
  ['EDN', 3999, edn],
  ['JSON Lines', 3999, () => events(toJson)],
  ['a JSON array on one line', 1, () => `[${events(toJson, ',')}]`],
  ['a JSON wrapper', 1, () => `{"nodes":["a"],"history":[${events(toJson, ',')}]}`],
  [
    "linlab's format with the format last",
    1,
    () =>
      `{"events":[${events((type, f, value) => `{"process":0,"type":"${type}","time":0,"input":{"kind":"${f}","value":${value}},"output":${value}}`, ',')}],"format":"linlab/history@1"    }`,
  ],
  ['a log', 3999, () => events((type, f, value) => `0 :${type} :${f} ${value}`)],
  [
    'CSV',
    2001,
    () =>
      `op,start,end,log,value${operations((f, value, time) => `\n${f},${time},${time + 1},x${PADDING},${value}`).join('')}`,
  ],
  [
    'lin-hist',
    2001,
    () =>
      `{"format":"lin-hist/1","model":"register"}${operations((f, value, time) => `\n[0,"${f}","",${value},${value},${PADDING}${time},${time + 1}]`).join('')}`,
  ],
];

it.each(sampleOf(FORMATS))('checks %s', async (_, line, generate) => {
  writeFileSync(FILE, generate());
  await expectViolation(FILE, line);
});

const [CUT_OFF = FORMATS.slice(0, 2)] = deepOnly(FORMATS);

it.each(CUT_OFF)('names the last line of %s if it is cut off', async (_, _line, generate) => {
  const text = generate();
  writeFileSync(FILE, text.slice(0, -4));
  expect(await run(['check', FILE], HEAP)).toMatchObject({
    code: 254,
    stderr: expect.stringContaining(`large:${text.split('\n').length}:`),
  });
});

it('checks the client file of an etcd report', async () => {
  const put = (_: string, value: string, time: number): string =>
    `{"ClientId":0,"Input":{"Type":"txn","Txn":{"OperationsOnSuccess":[{"Type":"put-operation","Put":{"Key":"k","Value":{"Value":${value}}}}]}},"Call":${time},"Output":{"Txn":{"Results":[{}]},"Revision":${time + 2}},"Return":${time + 1}}`;
  writeFileSync(FILE, operations(put).join(PADDING));
  expect(parseJsonOutput(await run(['check', FILE, '--json'], HEAP))).toMatchObject({
    verdict: 'linearizable',
    operations: 2000,
  });
});

it.each(
  sampleOf([
    [['check'], 2, { verdict: 'unknown', cause: 'memory' }],
    [['check', '--isolation', 'serializable'], 2, { verdict: 'unknown', cause: 'memory' }],
    [['convert', '--to', 'lin-hist'], 255, { code: 'memory' }],
  ]),
)('reports exhausted memory in %j', async (args, code, output) => {
  writeFileSync(FILE, `[${toJson('invoke', 'write', `[${'{},'.repeat(2_000_000)}1]`)}]`);
  const result = await run([...args, FILE, '--json'], HEAP);
  expect([result.code, result.stderr, parseJsonOutput(result)]).toMatchObject([code, '', output]);
});

it('checks and converts gzip data', async () => {
  const compressed = gzipSync(edn(), { level: 1 });
  await expectViolation('-', 3999, compressed);
  writeFileSync(FILE, compressed);
  const { code, stdout } = await run(['convert', FILE, '--to', 'lin-hist'], HEAP);
  expect([code, stdout.trimEnd().split('\n').length]).toEqual([0, 2001]);
});
