// Tests the warnings of `check` and `recheck`, and that file format detection ignores key order.

import { afterAll, describe, expect, it } from 'vitest';
import { executeOnce } from '../../src/lab/replay/execute.ts';
import { detectFileKind } from '../../src/runner/load/load-file.ts';
import { parseScenario } from '../../src/builtin/formats.ts';
import { CORRECT_STORE } from '../../src/kvpaxos/testing/registry.ts';
import { createCliHarness, parseJsonOutput } from './cli-harness.ts';

const cli = createCliHarness();
afterAll(cli.clear);

const invoke = (input: object) => ({ process: 0, type: 'invoke', time: 0, input });

describe.each(['check --spec kv', 'recheck'])('%s', (command) => {
  const events = [invoke({ kind: 'get', key: 'x' })];
  const text = JSON.stringify({ events, format: 'linlab/history@1' });
  const run = (...flags: string[]) =>
    cli.run(...command.split(' '), cli.write('open.json', text), ...flags);

  it('needs every operation type to complete only with --strict', async () => {
    const put = { ...invoke({ kind: 'put', key: 'x', value: '1' }), process: 1 };
    const answered = [put, ...events, { process: 0, type: 'ok', time: 1, output: null }];
    const file = cli.write(
      'put.json',
      JSON.stringify({ events: answered, format: 'linlab/history@1' }),
    );
    expect((await cli.run(...command.split(' '), file)).code).toBe(0);
    expect((await cli.run(...command.split(' '), file, '--strict')).code).toBe(2);
  });

  it('says that no operation completed, and that --clients has no effect', async () => {
    const { code, stdout } = await run('--clients', '2');
    expect(code).toBe(2);
    expect(stdout).toMatch(/No operation was checked.*evidence: 0 of 1 .*--clients has no effect/s);
  });

  it.each(['linearizable', 'sequential'])(
    'exits with code 2 when a %s check passes without completed operations',
    async (name) => {
      const result = await run('--guarantee', name, '--json');
      expect(result.code).toBe(2);
      expect(parseJsonOutput(result)).toMatchObject({ verdict: 'unknown' });
    },
  );
});

describe('check on a Jepsen history', () => {
  const run = (end: string, ...flags: string[]) => {
    const text = `0 :invoke :write 1\n0 :ok :write 1\n0 :invoke :read nil\n0 :${end} :read nil\n`;
    return cli.run('check', cli.write('history.txt', text), '--spec', 'register', ...flags);
  };

  it('mentions --nil when that flag would change the verdict', async () => {
    expect(await run('ok')).toMatchObject({
      code: 2,
      stdout: expect.stringContaining('--nil absent'),
    });
    expect((await run('ok', '--nil', 'absent')).code).toBe(1);
  });

  it('does not count failed operations as evidence for a pass', async () => {
    expect((await run('fail')).code).toBe(2);
  });
});

describe('file format detection', () => {
  const format = 'linlab/system-scenario@1';
  const clients = [{ operations: Array(200).fill({ afterMs: 1, operation: { kind: 'pop' } }) }];
  const scenario = { clients, replicas: 1, format };

  it.each([
    ['last.json', JSON.stringify(scenario)],
    ['escaped.json', JSON.stringify(scenario).replace('/', '\\/')],
    [
      'comment.yaml',
      `# format: linlab/run@1\nclients: ${JSON.stringify(clients)}\nreplicas: 1\nformat: ${format}`,
    ],
  ])('finds the format field in %s', (name, text) => {
    expect(detectFileKind(text)).toBe('scenario');
    expect(parseScenario(text, name).format).toBe(format);
  });

  it('recheck detects a run record despite its nested scenario and rejects non-key-value operations', async () => {
    const empty = parseScenario(
      '{"format":"linlab/scenario@1","replicas":1,"clients":[{"operations":[]}]}',
      'x',
    );
    const { format: _, scenario: __, ...record } = await executeOnce(CORRECT_STORE, 'sim', empty);
    const history = [invoke({ kind: 'pop' })];
    const text = JSON.stringify({ scenario, ...record, history, format: 'linlab/system-run@1' });
    const { code, stderr } = await cli.run('recheck', cli.write('run.json', text));
    expect(stderr).toContain('a saved run supports only the key-value model');
    expect(code).toBe(254);
  });
});
