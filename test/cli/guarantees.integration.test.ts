// Tests --guarantee, which checks consistency guarantees weaker than linearizability.

import { resolve } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { parseScenario } from '../../src/builtin/formats.ts';
import { parseCampaign } from '../../src/schemas/output.ts';
import { createCliHarness, parseJsonOutput } from './cli-harness.ts';

const cli = createCliHarness();
afterAll(cli.clear);

const mutantScenario = (name: string): string =>
  resolve(import.meta.dirname, `../../scenarios/mutants/${name}.json`);
const READ_YOUR_WRITES = ['--guarantee', 'read-your-writes'];

describe('a mutant whose followers serve reads from local state', () => {
  const file = mutantScenario('read-here-at-once');

  it('violates linearizability but satisfies all weaker guarantees', async () => {
    expect((await cli.run('replay', file, '--host', 'sim', '--expected')).code).toBe(0);
    const guaranteeList = 'sequential,session,monotonic-reads,monotonic-writes,writes-follow-reads';
    const flags = ['--guarantee', guaranteeList, ...READ_YOUR_WRITES];
    const result = await cli.run('replay', file, '--host', 'sim', ...flags, '--json');
    expect(result.code).toBe(0);
    const names = [...guaranteeList.split(','), 'read-your-writes'];
    expect(parseJsonOutput(result)).toMatchObject({
      verdict: 'holds',
      guarantees: names.map((guarantee) => ({ guarantee, verdict: 'holds' })),
    });
  });
});

describe('a mutant whose leader serves reads without a quorum', () => {
  const file = resolve(import.meta.dirname, 'fixtures/misses-own-write.json');

  it('reports the weakest violated guarantee when a client misses its own write', async () => {
    const result = await cli.run(
      'replay',
      file,
      '--host',
      'sim',
      '--guarantee',
      'sequential',
      ...READ_YOUR_WRITES,
      '--json',
    );
    expect(result.code).toBe(1);
    const verdict = { verdict: 'violation', anomaly: 'guarantee:read-your-writes' };
    expect(parseJsonOutput(result)).toMatchObject(verdict);
  });

  it(
    'shrink preserves the violated guarantee and saves it as the expected result',
    { tags: 'search' },
    async () => {
      const out = ['--out', 'small.json'];
      expect((await cli.run('shrink', file, ...READ_YOUR_WRITES, ...out, '--json')).code).toBe(1);
      const { expected } = parseScenario(cli.read('small.json'), 'small.json');
      const signature = 'guarantee:read-your-writes';
      expect(expected).toMatchObject({ signature, guarantees: ['read-your-writes'] });
      expect((await cli.run('replay', 'small.json', '--expected')).code).toBe(0);
    },
  );
});

describe('run --guarantee', () => {
  const flags = ['--host', 'sim', '--seed', '5', '--guarantee', 'sequential'];

  it('adds up the verdicts for each guarantee across workers and shards', async () => {
    const session = ['--guarantee', 'session'];
    const shardArgs = ['1', '2'].map((shard) => [
      ...['run', ...flags, ...session, '--cases', '12', '--shard', `${shard}/2`],
      ...['--out', `part${shard}`],
    ]);
    expect((await cli.run(...(shardArgs[0] ?? []), '--workers', '2')).code).toBe(0);
    const result = await cli.run(...(shardArgs[1] ?? []));
    expect(result.stdout).toContain('--guarantee sequential,session');
    const mergeResult = await cli.run('merge', 'part1', 'part2', '--out', 'whole', '--json');
    const { guarantees, verdicts } = parseCampaign(mergeResult.stdout, 'stdout');
    const counts = { holds: 12, violation: 0, unknown: 0 };
    expect(verdicts).toEqual({ linearizable: 0, ...counts });
    expect(guarantees).toEqual([
      { guarantee: 'sequential', ...counts },
      { guarantee: 'session', ...counts },
    ]);
  });

  it('merge rejects shards that checked different guarantees', async () => {
    const other = ['run', '--host', 'sim', '--seed', '5', '--cases', '12', '--shard', '2/2'];
    await cli.run(...other, '--out', 'other');
    const rejection = await cli.run('merge', 'part1', 'other', '--out', 'odd');
    expect(rejection.code).toBe(254);
    expect(rejection.stderr).toContain('checked different guarantees');
  });

  it('--resume keeps the original guarantees and rejects --guarantee', async () => {
    const controller = new AbortController();
    controller.abort();
    const listenForInterrupt = (): AbortSignal => controller.signal;
    const argv = ['run', ...flags, '--cases', '6', '--out', 'cut'];
    expect((await cli.runWith({ listenForInterrupt }, ...argv)).code).toBe(130);
    const rejection = await cli.run('run', '--resume', 'cut', '--guarantee', 'session');
    expect(rejection.code).toBe(254);
    const result = await cli.run('run', '--resume', 'cut', '--json');
    const counts = { holds: 6, violation: 0, unknown: 0 };
    const { guarantees } = parseCampaign(result.stdout, 'stdout');
    expect(guarantees).toEqual([{ guarantee: 'sequential', ...counts }]);
  });

  it('rejects an unknown guarantee and lists the valid ones', async () => {
    const rejection = await cli.run('run', '--guarantee', 'causal');
    expect(rejection.code).toBe(254);
    expect(rejection.stderr).toContain('read-your-writes');
  });
});

describe('--guarantee on a history file', () => {
  const toJson = (event: object): string => JSON.stringify(event);
  const get = { kind: 'get', key: 'x' };
  const put = { kind: 'put', key: 'x', value: 'a' };
  const events = [
    { process: 0, type: 'invoke', time: 0, input: put },
    { process: 0, type: 'ok', time: 1, output: null },
    { process: 2, type: 'invoke', time: 2, input: get },
    { process: 2, type: 'ok', time: 3, output: null },
  ];
  cli.write('history.json', toJson({ format: 'linlab/history@1', events }));

  it('treats each process as a separate client unless --clients is set', async () => {
    const check = ['check', 'history.json', '--spec', 'kv'];
    expect((await cli.run(...check)).code).toBe(1);
    expect((await cli.run(...check, ...READ_YOUR_WRITES)).code).toBe(0);
    const sameClientResult = await cli.run(...check, ...READ_YOUR_WRITES, '--clients', '2');
    expect(sameClientResult.code).toBe(1);
    expect(sameClientResult.stdout).toContain('violation: guarantee:read-your-writes');
    expect(
      (await cli.run('recheck', 'history.json', ...READ_YOUR_WRITES, '--clients', '2')).code,
    ).toBe(1);
  });

  it('checks session guarantees on a register history', async () => {
    const register = events.map(({ input, ...event }) => {
      if (input === undefined) return event;
      return { ...event, input: input === put ? { kind: 'write', value: 1 } : { kind: 'read' } };
    });
    cli.write('register.json', toJson({ format: 'linlab/history@1', events: register }));
    const check = ['check', 'register.json', '--spec', 'register', '--clients', '2'];
    expect((await cli.run(...check, ...READ_YOUR_WRITES)).code).toBe(1);
    expect((await cli.run(...check, '--guarantee', 'monotonic-reads')).code).toBe(0);
  });
});
