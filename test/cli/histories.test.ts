// Tests `check` and `recheck`, which check histories without running a system.

import { afterAll, describe, expect, it } from 'vitest';
import { formatScenario, parseScenario } from '../../src/builtin/formats.ts';
import type { RunRecord } from '../../src/lab/run/record.ts';
import { executeOnce } from '../../src/lab/replay/execute.ts';
import { formatRun } from '../../src/schemas/run.ts';
import { CORRECT_STORE } from '../../src/kvpaxos/testing/registry.ts';
import { createCliHarness, parseJsonOutput } from './cli-harness.ts';

const cli = createCliHarness();
afterAll(cli.clear);

const event = (process: number, type: string, time: number, rest: object = {}): object => {
  return { process, type, time, ...rest };
};
const historyJson = (...events: object[]): string =>
  JSON.stringify({ format: 'linlab/history@1', events });

const write = { input: { kind: 'write', value: 1 } };
const read = { input: { kind: 'read' } };
const writeEvents = [event(0, 'invoke', 0, write), event(0, 'ok', 1, { output: null })];
const readEvents = (value: unknown): object[] => [
  event(1, 'invoke', 2, read),
  event(1, 'ok', 3, { output: value }),
];

describe('check', () => {
  it.each([
    [1, 0, 'linearizable'],
    [null, 1, 'violation'],
  ])(
    'a register history that reads %j after writing 1 gives exit code %i',
    async (value, code, verdict) => {
      const name = cli.write('r.json', historyJson(...writeEvents, ...readEvents(value)));
      const result = await cli.run('check', name, '--spec', 'register', '--json');
      expect(result.code).toBe(code);
      expect(parseJsonOutput(result)).toMatchObject({
        format: 'linlab/check@1',
        verdict,
        operations: 2,
      });
    },
  );

  it('prints the conflicting operations with their event numbers and times', async () => {
    const name = cli.write('r.json', historyJson(...writeEvents, ...readEvents(null)));
    const { stdout } = await cli.run('check', name, '--spec', 'register');
    expect(stdout).toContain('✗ violation');
    expect(stdout).toContain('process 1: {"kind":"read"} → null (event 2, from 2 until 3)');
  });

  type Exchange = (f: string, input: string, output: string) => string;
  it.each<[string, Exchange]>([
    [
      'x.edn',
      (f, input, output) => `{:process 0 :type :invoke :f :${f} :value ${input}}
        {:process 0 :type :ok :f :${f} :value ${output}}\n`,
    ],
    [
      'history.txt',
      (f, input, output) => `0\t:invoke\t:${f}\t${input}\n0\t:ok\t:${f}\t${output}\n`,
    ],
  ])('reads the Jepsen history %s', async (name, exchange) => {
    const check = (text: string) => cli.run('check', cli.write(name, text), '--spec', 'register');
    const first = exchange('write', '1', '1');
    expect((await check(first + exchange('read', 'nil', '1'))).code).toBe(0);
    expect((await check(first + exchange('read', 'nil', '2'))).code).toBe(1);
    const { code, stderr } = await check(exchange('pop', 'nil', '1'));
    expect([code, stderr]).toEqual([254, expect.stringContaining(':1:1: the operation "pop"')]);
  });

  it('refuses a weaker guarantee for independent registers', async () => {
    const name = cli.write('k.edn', '{:process 0 :type :invoke :f :cas :value [1 [2 3]]}');
    const { code, stderr } = await cli.run('check', name, '--guarantee', 'sequential');
    expect([code, stderr]).toEqual([254, expect.stringContaining('Omit --guarantee')]);
  });

  it.each([[[]], [['--max-ms', '60000']]])(
    "infers the model of linlab's format with the flags %j",
    async (flags) => {
      const name = cli.write('r.json', historyJson(...writeEvents, ...readEvents(null)));
      const result = await cli.run('check', name, '--json', ...flags);
      expect(parseJsonOutput(result)).toMatchObject({
        format: 'linlab/check@1',
        classification: 'stale-read',
        conflict: [0, 2],
      });
    },
  );

  it("applies --initial to linlab's format, as porcupine-ts does", async () => {
    const name = cli.write('r.json', historyJson(...readEvents(5)));
    expect((await cli.run('check', name, '--initial', '5')).code).toBe(0);
    expect((await cli.run('check', name, '--initial', '6')).code).toBe(1);
  });

  it('checks several files, and reports an error in its own format', async () => {
    const name = cli.write('r.json', historyJson(...writeEvents, ...readEvents(1)));
    const { code, stdout } = await cli.run('recheck', name, 'absent.edn', '--json');
    expect(code).toBe(254);
    expect(
      stdout
        .trimEnd()
        .split('\n')
        .map((line) => JSON.parse(line) as unknown),
    ).toMatchObject([
      { format: 'linlab/check@1', verdict: 'linearizable' },
      { format: 'linlab/error@1', code: 'file' },
    ]);
  });

  it.each([
    [['--eventual'], '--eventual applies neither'],
    [['other.edn'], 'needs exactly one file'],
  ])('refuses a weaker guarantee with %j', async (args, message) => {
    const name = cli.write('w.txt', '0 :invoke :write 1\n');
    const { code, stderr } = await cli.run('check', name, ...args, '--guarantee', 'sequential');
    expect([code, stderr]).toEqual([254, expect.stringContaining(message)]);
  });

  it.each([[[]], [['--json']]])(
    'masks a secret in the explanation with the flags %j',
    async (flags) => {
      const url = 'postgres://me:hunter2hunter2@db/x';
      const name = cli.write('s.csv', `op,value,start,end\nwrite,a,0,1\nread,${url},2,3\n`);
      const { stdout } = await cli.run('check', name, ...flags);
      expect(stdout).toContain('postgres://me:');
      expect(stdout).not.toContain('hunter2');
    },
  );

  it('counts the events that the reader skipped', async () => {
    const name = cli.write('n.txt', '0 :invoke :write 1\n:nemesis :info :kill nil\n');
    const { stdout } = await cli.run('check', name, '--spec', 'register');
    expect(stdout).toContain('1 event of the non-client process :nemesis');
  });

  it('gives no pass if a weaker guarantee cannot check the comparison of a cas to null', async () => {
    const cas = event(0, 'invoke', 0, { input: { kind: 'cas', from: 7, to: null } });
    const name = cli.write('c.json', historyJson(cas, event(0, 'ok', 1, { output: true })));
    const { stdout } = await cli.run(
      'check',
      name,
      '--spec',
      'cas-register',
      '--guarantee',
      'sequential',
    );
    expect(stdout).toMatch(/unknown.*cannot check the comparison/s);
  });

  it('reads a history from standard input', async () => {
    const readStdin = (): Promise<Buffer> =>
      Promise.resolve(Buffer.from(historyJson(...writeEvents, ...readEvents(2))));
    const result = await cli.runWith({ readStdin }, 'check', '-', '--spec', 'cas-register');
    expect(result.code).toBe(1);
  });

  it.each([
    [historyJson(event(0, 'ok', 0, { output: 1 })), 'has no matching "invoke" event'],
    [historyJson(event(0, 'invoke', 0, { input: { kind: 'pop' } })), 'kind'],
    ['[1, 2', 'r.json:1:'],
  ])('rejects the invalid history %s and explains why', async (text, reason) => {
    const result = await cli.run('check', cli.write('r.json', text), '--spec', 'register');
    expect(result.code).toBe(254);
    expect(result.stderr).toContain(reason);
  });
});

describe('recheck', () => {
  const scenario = parseScenario(
    'format: linlab/scenario@1\nreplicas: 3\nclients: [{ operations: [{ afterMs: 0, operation: { kind: put, key: x, value: a } }] }]\n',
    'given.yaml',
  );
  const createRecord = (): Promise<RunRecord> => executeOnce(CORRECT_STORE, 'sim', scenario);

  it('confirms the verdict of an unmodified run record', async () => {
    cli.write('a.run.json', formatRun(await createRecord()));
    const result = await cli.run('recheck', 'a.run.json', '--json');
    expect([result.code, parseJsonOutput(result)['verdict']]).toEqual([0, 'linearizable']);
    expect(result.stderr).toBe('');
  });

  it('recomputes the verdict and warns if the stored verdict differs', async () => {
    const original = await createRecord();
    const wrongResult = { ...original.judgement, verdict: 'violation', anomaly: 'crash' } as const;
    cli.write('b.run.json', formatRun({ ...original, judgement: wrongResult }));
    const result = await cli.run('recheck', 'b.run.json');
    expect(result.code).toBe(0);
    expect(result.stderr).toContain('the run record has a different verdict (violation)');
  });

  it('reports a recorded liveness failure even though the history is linearizable', async () => {
    const failures = [{ kind: 'liveness', atMs: 5, detail: 'no leader was elected' }] as const;
    cli.write('c.run.json', formatRun({ ...(await createRecord()), failures }));
    const result = await cli.run('recheck', 'c.run.json', '--json');
    expect([result.code, parseJsonOutput(result)['anomaly']]).toEqual([1, 'liveness']);
  });

  it('checks a key-value history file', async () => {
    const get = { input: { kind: 'get', key: 'x' } };
    const events = [event(0, 'invoke', 0, get), event(0, 'ok', 1, { output: 'a' })];
    const result = await cli.run('recheck', cli.write('h.json', historyJson(...events)), '--json');
    expect([result.code, parseJsonOutput(result)['verdict']]).toEqual([1, 'violation']);
  });

  it('rejects a scenario file and suggests linlab replay', async () => {
    const result = await cli.run('recheck', cli.write('s.json', formatScenario(scenario)));
    expect(result.code).toBe(254);
    expect(result.stderr).toContain('linlab replay');
  });
});
