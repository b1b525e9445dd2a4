/**
 * Runs `porcupine-ts check` as a child process to test its input handling, output, exit codes and
 * interrupts.
 */

import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gzipSync, inflateRawSync } from 'node:zlib';
import { afterAll, describe, expect, it } from 'vitest';
import { parseJsonOutput, run } from '../../../test/support/checker-cli.ts';

const directory = mkdtempSync(join(tmpdir(), 'porcupine-ts-'));
afterAll(() => rmSync(directory, { recursive: true }));

function writeFixture(name: string, content: string | Uint8Array): string {
  const path = join(directory, name);
  writeFileSync(path, content);
  return path;
}

const header = (model: string): string => `{"format":"lin-hist/1","model":"${model}"}\n`;
const GOOD = `${header('register')}[0,"w","",1,null,0,1]\n[1,"r","",null,1,2,3]\n`;
const BAD = `${header('kv')}[0,"put","a","1",null,0,1]\n[1,"get","a",null,"",2,3]\n[2,"put","b","1",null,0,null]\n`;
const EDN =
  '{:process 0 :type :invoke :f :enqueue :value 1} {:process 0 :type :ok :f :enqueue :value 1}';

/**
 * Builds a history that is too expensive to decide: 40 concurrent adds, and reads of a sum that no
 * subset produces.
 */
function intractableHistory(): string {
  const rows = Array.from({ length: 40 }, (_, index) => [
    index,
    'add',
    '',
    3 ** index % 9973,
    null,
    index,
    500,
  ]);
  const reads = Array.from({ length: 3 }, (_, index) => [
    50 + index,
    'read',
    '',
    null,
    0.5,
    100,
    600,
  ]);
  return header('counter') + [...rows, ...reads].map((row) => JSON.stringify(row)).join('\n');
}

describe('porcupine-ts check', () => {
  it('prints the verdict and exits with 0 for a linearizable history', async () => {
    const { code, stdout, stderr } = await run(['check', writeFixture('good.jsonl', GOOD)]);
    expect([code, stderr]).toEqual([0, '']);
    expect(stdout).toMatch(
      /^linearizable\nregister, 2 operations, \d+ states, [\d.]+ ms\nevidence: /,
    );
  });

  it('prints the anomaly and a timeline, and exits with 1 for a violation', async () => {
    const { code, stdout } = await run(['check', writeFixture('bad.jsonl', BAD)]);
    expect(code).toBe(1);
    expect(stdout).toContain('not linearizable: stale-read');
    expect(stdout).toContain('process 0  |---|          put a "1"');
    expect(stdout).toContain('process 1          |---|  get a -> ""');
  });

  it('--json prints one object with all documented fields', async () => {
    const name = writeFixture('bad.jsonl.gz', gzipSync(BAD));
    const result = await run(['check', name, '--json']);
    expect(result.code).toBe(1);
    expect(parseJsonOutput(result)).toEqual({
      format: 'porcupine-ts/check@1',
      verdict: 'violation',
      evidence: null,
      warnings: [],
      cause: null,
      model: 'kv',
      operations: 3,
      partitions: 2,
      ms: expect.any(Number) as unknown,
      anomaly: 'stale-read',
      explanation: expect.stringContaining('process 1') as unknown,
      conflict: expect.arrayContaining([
        expect.objectContaining({ operation: 'put a "1"' }),
      ]) as unknown,
      core: [
        {
          process: 0,
          operation: 'put a "1"',
          input: { kind: 'put', key: 'a', value: '1' },
          output: null,
          call: 0,
          return: 1,
          line: 2,
        },
        expect.objectContaining({ process: 1, output: '', line: 3 }),
      ],
      minimal: true,
      closeUp: null,
      states: expect.any(Number) as unknown,
      file: name,
      notes: [],
    });
  });

  it('--no-explain reports the verdict without an anomaly or core', async () => {
    const result = await run(['check', '-', '--json', '--no-explain'], { input: BAD });
    expect(parseJsonOutput(result)).toMatchObject({
      verdict: 'violation',
      anomaly: null,
      core: [],
    });
    expect(result.code).toBe(1);
  });

  it('reads gzipped standard input with an explicit --model', async () => {
    const result = await run(['check', '-', '--model', 'queue', '--json'], {
      input: gzipSync(EDN),
    });
    expect(parseJsonOutput(result)).toMatchObject({
      verdict: 'linearizable',
      model: 'queue',
      operations: 1,
    });
  });

  it('uses the singular in a note about one skipped event', async () => {
    const event = (type: string, value: string): string =>
      `{:process 0 :type :${type} :f :read :value [k ${value}]}`;
    const input = `${event('invoke', 'nil')} ${event('ok', 'nil')} {:process :nemesis :type :info :f :kill}`;
    const args = ['check', '-', '--model', 'register', '--independent'];
    const { stdout } = await run(args, { input });
    expect(stdout).toContain('1 event of the non-client process :nemesis');
    expect(stdout).toContain('every value is a pair of key and value');
  });

  it('requires --model when several models match the history', async () => {
    const adds = '{:process 0 :type :invoke :f :add :value 1}';
    const result = await run(['check', '--json', writeFixture('adds.edn', adds)]);
    expect(result.code).toBe(254);
    expect(parseJsonOutput(result)).toEqual({
      format: 'porcupine-ts/error@1',
      code: 'format',
      message: expect.stringContaining('counter and set and setall fit') as unknown,
      where: `${join(directory, 'adds.edn')}:1:1`,
    });
  });

  it('exits with 254 and prints the line and column of malformed input', async () => {
    const { code, stdout, stderr } = await run([
      'check',
      writeFixture('cut.jsonl', GOOD.slice(0, -6)),
    ]);
    expect([code, stdout]).toEqual([254, '']);
    expect(stderr).toMatch(/cut\.jsonl:3:\d+: /);
  });

  it('exits with 254 for a truncated gzip file', async () => {
    const { code, stderr } = await run([
      'check',
      writeFixture('cut.gz', gzipSync(GOOD).subarray(0, 40)),
    ]);
    expect(code).toBe(254);
    expect(stderr).toContain('truncated or corrupt');
  });

  it('exits with 2 and names the limit that was reached', async () => {
    const name = writeFixture('hopeless.jsonl', intractableHistory());
    const states = await run(['check', name, '--max-states', '2000', '--json']);
    expect([states.code, parseJsonOutput(states)['cause']]).toEqual([2, 'states']);
    const memory = await run(['check', name, '--max-memory', '1', '--json']);
    expect([memory.code, parseJsonOutput(memory)['cause']]).toEqual([2, 'memory']);
  });

  it('exits with 130 and prints a partial result when interrupted', async () => {
    const name = writeFixture('hopeless.jsonl', intractableHistory());
    const result = await run(['check', name, '--json'], { interruptAt: 'searching' });
    expect(result.code).toBe(130);
    expect(parseJsonOutput(result)).toMatchObject({ verdict: 'unknown', cause: 'aborted' });
    expect(parseJsonOutput(result)['states']).toBeGreaterThan(0);
  });

  it('keeps the verdict when interrupted while building the explanation', async () => {
    const adds = Array.from({ length: 100 }, (_, index) => [
      0,
      'add',
      '',
      index + 1,
      null,
      2 * index,
      2 * index + 1,
    ]);
    const rows = [...adds, [1, 'read', '', null, 1, 200, 201]].map((row) => JSON.stringify(row));
    // A large file is checked in a thread, which reacts to the signal at once.
    const name = writeFixture(
      'sum.jsonl',
      header('counter') + `${' '.repeat(2 ** 20)}\n` + rows.join('\n'),
    );
    const { code, stdout } = await run(['check', name], { interruptAt: 'not linearizable' });
    expect(code).toBe(1);
    expect(stdout).toMatch(/^not linearizable: impossible-count\n/);
    expect(stdout).toContain('Minimization stopped after');
  });

  it('reports every file and exits with the most severe code', async () => {
    const names = [writeFixture('good.jsonl', GOOD), writeFixture('bad.jsonl', BAD)];
    const json = await run(['check', ...names, writeFixture('cut.jsonl', '{'), '--json']);
    expect(json.code).toBe(254);
    const formats = json.stdout
      .trimEnd()
      .split('\n')
      .map((line) => (JSON.parse(line) as { format: string }).format);
    expect(formats).toEqual([
      'porcupine-ts/check@1',
      'porcupine-ts/check@1',
      'porcupine-ts/error@1',
    ]);
  });

  it('checks the remaining files when one is missing', async () => {
    const names = [
      writeFixture('good.jsonl', GOOD),
      join(directory, 'nowhere.jsonl'),
      writeFixture('bad.jsonl', BAD),
    ];
    const { code, stdout, stderr } = await run(['check', ...names]);
    expect(code).toBe(254);
    expect(stderr).toBe(`porcupine-ts: file not found: ${names[1] ?? ''}\n`);
    const positions = [0, 2].map((index) => stdout.indexOf(`${names[index] ?? ''}: `));
    expect(positions[0]).toBe(0);
    expect(positions[1]).toBeGreaterThan(0);
  });

  it('reports 30 files in argument order', async () => {
    const names = Array.from({ length: 30 }, (_, index) =>
      writeFixture(`many-${index}.jsonl`, index % 3 === 0 ? BAD : GOOD),
    );
    const { code, stdout } = await run(['check', ...names, '--json']);
    expect(code).toBe(1);
    const verdicts = stdout
      .trimEnd()
      .split('\n')
      .map((line) => JSON.parse(line) as { file: string; verdict: string })
      .map(({ file: name, verdict }) => [name, verdict]);
    expect(verdicts).toEqual(
      names.map((name, index) => [name, index % 3 === 0 ? 'violation' : 'linearizable']),
    );
  });

  it('gives no verdict for an empty history', async () => {
    const name = writeFixture('empty.edn', '');
    const { code, stdout, stderr } = await run(['check', name, '--model', 'register']);
    expect([code, stderr]).toEqual([2, expect.stringContaining('nothing to check')]);
    expect(stdout).toContain('Check that the test ran');
  });

  it('suggests --initial when a missing initial value may explain the violation', async () => {
    const event = (type: string): string =>
      `{:process 0 :type :${type} :f :txn :value [[:r :x 0]]}`;
    const name = writeFixture('initial.edn', `${event('invoke')} ${event('ok')}`);
    const args = ['check', name, '--model', 'multi-register'];
    const withoutInitial = await run(args);
    expect(withoutInitial.stdout).toContain(
      `\n  hint: if the object had an initial value, specify it, for example with --initial '{"x":0}'`,
    );
    const withInitial = await run([...args, '--initial', '{"x":0}']);
    expect([withInitial.code, withInitial.stdout]).toEqual([
      0,
      expect.not.stringContaining('--initial'),
    ]);
  });

  it(
    'runs from the TypeScript sources and prefixes each verdict with its file name',
    { tags: 'search' },
    async () => {
      const names = [writeFixture('good.jsonl', GOOD), writeFixture('bad.jsonl', BAD)];
      const { code, stdout } = await run(['check', ...names], { fromSources: true });
      expect(code).toBe(1);
      expect(stdout).toContain(`${names[0] ?? ''}: linearizable`);
      expect(stdout).toContain(`${names[1] ?? ''}: not linearizable`);
    },
  );

  it('--html writes a page and creates missing directories', async () => {
    const page = join(directory, 'pages/today/page.html');
    const { code } = await run(['check', writeFixture('bad.jsonl', BAD), '--html', page]);
    expect(code).toBe(1);
    const html = readFileSync(page, 'utf8');
    expect(html).toContain('stale read');
    const [, data = ''] = /id="history">([^<]*)</.exec(html) ?? [];
    const pageData = inflateRawSync(Buffer.from(data, 'base64')).toString();
    // Of the two operations on this key, only the put can be linearized first.
    expect(JSON.parse(pageData)).toMatchObject({ core: [0, 1], partials: [[0]] });
  });

  it('reads Jepsen and etcd directories, but rejects a single etcd client file', async () => {
    const store = join(directory, 'store');
    const report = join(directory, 'report');
    for (const path of [store, join(report, 'client-1'), join(report, 'client-2')]) {
      mkdirSync(path, { recursive: true });
    }
    writeFileSync(join(store, 'history.edn'), EDN);
    const jepsen = await run(['check', store, '--model', 'queue', '--json']);
    expect(parseJsonOutput(jepsen)).toMatchObject({ verdict: 'linearizable', file: store });
    const timestamps = { Call: 0, Return: 1 };
    const onSuccess = [
      { Type: 'put-operation', Put: { Key: 'a', Value: { Value: '1' }, LeaseID: 0 } },
    ];
    const put = {
      ClientId: 1,
      ...timestamps,
      Input: { Type: 'txn', Txn: { OperationsOnSuccess: onSuccess } },
      Output: { Txn: { Results: [{ KVs: null }] }, Revision: 2 },
    };
    const read = {
      ClientId: 2,
      Call: 2,
      Return: 3,
      Input: { Type: 'range', Range: { Start: 'a' } },
      Output: { Range: { KVs: [{ Key: 'a', Value: { Value: '1' }, ModRevision: 2 }] } },
    };
    writeFileSync(join(report, 'client-1', 'operations.json'), JSON.stringify(put));
    writeFileSync(join(report, 'client-2', 'operations.json'), JSON.stringify(read));
    const fullReport = await run(['check', report, '--json']);
    expect(parseJsonOutput(fullReport)).toMatchObject({
      verdict: 'linearizable',
      operations: 2,
      model: 'kv',
    });
    const singleClient = await run(['check', join(report, 'client-2', 'operations.json')]);
    expect(singleClient.code).toBe(254);
    expect(singleClient.stderr).toContain('pass the report directory');
  });
});

it.each([
  [0, GOOD],
  [1, BAD],
])('keeps exit code %i when the reader closes standard output early', async (code, input) => {
  expect(await run(['check', '-'], { input, closesStdout: true })).toMatchObject({
    code,
    stderr: '',
  });
});
