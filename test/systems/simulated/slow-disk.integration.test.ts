// Tests a pause with `diskMs` in the simulator. All times are virtual.

import { isBuiltin } from 'node:module';
import { describe, expect, it } from 'vitest';
import type { Fault } from '../../../src/lab/faults/fault.ts';
import { describeUnapplied } from '../../../src/lab/narrative/unapplied.ts';
import { checkRun } from '../../../src/lab/run/check-run.ts';
import type { RunOutcome } from '../../../src/lab/run/outcome.ts';
import type { JournalMode } from './journal.ts';
import { EXPERIMENTS, journal, responseTo, runOn, scenarioOf, slowDisk } from './journal.ts';

const MODES: readonly JournalMode[] = isBuiltin('node:sqlite')
  ? ['async', 'level', 'sync', 'sqlite']
  : ['async', 'level', 'sync'];

type Operation = Record<string, unknown>;

const put = (afterMs: number): Operation => ({ afterMs, kind: 'put', key: 'x', value: '1' });
const get = (afterMs: number): Operation => ({ afterMs, kind: 'get', key: 'x' });
const run = (afterMs: number, value: string): Operation => ({ afterMs, kind: 'run', value });
const crash = (atMs: number): Fault => ({ kind: 'crash', target: 0, atMs, forMs: 10 });

const simulate = (
  mode: JournalMode,
  ...parts: Parameters<typeof scenarioOf>
): Promise<RunOutcome> => runOn('sim', journal(mode), scenarioOf(...parts));

const experiment = (operations: Operation[], faults: Fault[], options = {}): Promise<RunOutcome> =>
  runOn('sim', journal('sync', { ...EXPERIMENTS, ...options }), scenarioOf(operations, faults));

const roughly = (ms = NaN): number => Math.round(ms / 100) * 100;
const answeredMs = (outcome: RunOutcome, client: number): number =>
  roughly(responseTo(outcome, client)?.time);

// Only the other versions of Node.js have `node:sqlite`.
const WITH_SQLITE = { tags: 'conformance' };

describe('a slow disk in the simulator', () => {
  it.each(MODES)(
    'delays a write, and a read only if the write blocks (%s)',
    WITH_SQLITE,
    async (mode) => {
      const times = {
        async: [1100, 200],
        level: [1100, 200],
        sync: [1100, 1100],
        sqlite: [600, 600],
      };
      const outcome = await simulate(mode, [put(100), get(200)], [slowDisk(500, 5000)]);
      expect([answeredMs(outcome, 0), answeredMs(outcome, 1)]).toEqual(Reflect.get(times, mode));
      expect(outcome.ineffectiveFaults).toEqual([]);
    },
  );

  it.each(MODES)('completes a write when the hang ends (%s)', WITH_SQLITE, async (mode) => {
    expect(answeredMs(await simulate(mode, [put(100)], [slowDisk(1e6, 2000)]), 0)).toBe(2000);
  });

  it.each(MODES)(
    'neither acknowledges nor stores a write if the node crashes during the hang (%s)',
    WITH_SQLITE,
    async (mode) => {
      const outcome = await simulate(
        mode,
        [put(100), get(3000)],
        [slowDisk(1e6, 2000), crash(500)],
      );
      expect(responseTo(outcome, 0)?.type).toBe('info');
      expect(responseTo(outcome, 1)).toMatchObject({ type: 'ok', output: null });
      expect(checkRun(outcome).verdict).toBe('linearizable');
    },
  );

  it('exposes a server that acknowledges before its sync, which a crash alone does not', async () => {
    const verdictWith = async (...faults: Fault[]): Promise<string> =>
      checkRun(await simulate('hasty', [put(100), get(3000)], faults)).verdict;
    expect(await verdictWith(crash(500))).toBe('linearizable');
    expect(await verdictWith(slowDisk(2000, 2000), crash(500))).toBe('violation');
  });

  it.each([
    ['crash', '1'],
    ['power-loss', null],
  ] as const)('leaves a write unsynced at a %s during its blocking fsync', async (kind, output) => {
    const lost = kind === 'power-loss' && { lost: { sectors: [0, 1] } };
    const fault = { ...crash(800), kind, ...lost } as Fault;
    const outcome = await simulate('sync', [put(100), get(3000)], [slowDisk(500, 1500), fault]);
    expect(responseTo(outcome, 1)).toMatchObject({ type: 'ok', output });
  });

  it("delays only the calls that change the node's directory", async () => {
    const outcome = await experiment([run(100, 'durations')], [slowDisk(300, 10_000)]);
    expect(responseTo(outcome, 0)?.output).toEqual({
      ...{ mkdir: 300, writeFile: 600, rename: 300, unlink: 300, datasync: 300 },
      ...{ read: 0, reopen: 0, elsewhere: 0, synchronous: 300 },
    });
  });

  it('keeps exactly the blocking calls that have returned before a crash', async () => {
    const operations = [run(100, 'three'), run(4000, 'files')];
    const outcome = await experiment(operations, [slowDisk(500, 2000), crash(1300)]);
    expect(responseTo(outcome, 1)?.output).toEqual(['a', 'b', 'log']);
  });

  it('reaches a crash point only when its blocking call has returned', async () => {
    const atPoint = { ...crash(50), point: { call: 'mkdir', nth: 2 } } as Fault;
    const operations = [run(100, 'three'), run(4000, 'files')];
    const outcome = await experiment(operations, [slowDisk(500, 2000), atPoint]);
    expect(roughly(outcome.faultPeriods[1]?.fromMs)).toBe(1100);
    expect(responseTo(outcome, 1)?.output).toEqual(['a', 'b', 'log']);
  });

  it('keeps a blocking call if a later change outside the directory depends on it', async () => {
    const operations = [run(100, 'outside'), run(4000, 'files')];
    const outcome = await experiment(operations, [slowDisk(2000, 2000), crash(500)]);
    expect(responseTo(outcome, 1)?.output).toEqual(['data', 'log']);
  });

  it('lets a process exit only after its blocking call, whose change survives', async () => {
    const operations = [run(100, 'exit'), run(4000, 'files')];
    const outcome = await experiment(operations, [slowDisk(500, 1000)], { exitsOnPurpose: true });
    expect(answeredMs(outcome, 0)).toBe(600);
    expect(responseTo(outcome, 1)?.output).toEqual(['farewell', 'log']);
  });

  it('holds the output and the datagrams that follow a blocking call', async () => {
    const scenario = scenarioOf([run(100, 'signals'), run(1500, 'files')], [slowDisk(500, 1000)], {
      replicas: 2,
    });
    const outcome = await runOn('sim', journal('sync', { ...EXPERIMENTS, nodes: 2 }), scenario);
    expect(outcome.log?.map(({ atMs }) => roughly(atMs))).toEqual([600]);
    expect(outcome.messages?.map(({ sentMs }) => roughly(sentMs))).toEqual([600]);
  });

  it('returns from a blocking call only after an overlapping pause', async () => {
    const pause: Fault = { kind: 'pause', target: 0, atMs: 200, forMs: 1300 };
    const outcome = await simulate('sync', [put(100)], [slowDisk(500, 5000), pause]);
    expect(answeredMs(outcome, 0)).toBe(2000);
  });

  it('applies the longest delay of overlapping faults', async () => {
    const outcome = await simulate('async', [put(100)], [slowDisk(200, 5000), slowDisk(1e6, 1000)]);
    expect(answeredMs(outcome, 0)).toBe(1200);
  });

  it('finishes a waiting sync whose descriptor the program has closed', async () => {
    const outcome = await experiment([run(100, 'closeEarly')], [slowDisk(500, 1000)]);
    expect(responseTo(outcome, 0)?.output).toBe('synced');
  });

  it('waits for a restart that a long hang blocks', async () => {
    const outcome = await simulate(
      'sync',
      [put(1), get(400_000)],
      [crash(5), slowDisk(1e6, 300_000)],
    );
    expect(checkRun(outcome).verdict).toBe('linearizable');
    expect(responseTo(outcome, 1)?.output).toBe('1');
  });

  it('ends a hang at which a blocked process has read its clock no earlier than planned', async () => {
    const system = journal('sync', { timeoutMs: 100 });
    const outcome = await runOn('sim', system, scenarioOf([put(100)], [slowDisk(1e6, 60_000)], {}));
    expect(roughly(outcome.faultPeriods[0]?.toMs ?? NaN)).toBe(60_000);
    expect(checkRun(outcome).verdict).toBe('linearizable');
  });

  it('does not call `failover` for a leader that keeps running', async () => {
    const promoted: unknown[] = [];
    const failover = (target: unknown): void => void promoted.push(target);
    const system = journal('async', { ...EXPERIMENTS, nodes: 2, failover, failoverMs: 100 });
    const faults = [slowDisk(1e6, 5000)];
    await runOn('sim', system, scenarioOf([run(6000, 'files')], faults, { replicas: 2 }));
    expect(promoted).toEqual([]);
  });

  it('treats an abort on a slow disk as an ordinary exit', async () => {
    const outcome = await experiment([run(100, 'abort')], [slowDisk(500, 1000)]);
    expect(outcome.failures[0]?.detail).toContain('add `exitsOnPurpose: true`');
  });

  it('reports a fault during which the node changed no file', async () => {
    const scenario = scenarioOf([get(100)], [slowDisk(500, 1000)]);
    expect(describeUnapplied(scenario, await runOn('sim', journal('async'), scenario))).toEqual([
      expect.stringContaining('the node changed no file in {dir}'),
    ]);
  });

  it('refuses a turn', async () => {
    const lasting = { ...slowDisk(500, 1000), turn: 1 };
    await expect(simulate('async', [get(0)], [lasting])).rejects.toThrow('cannot have `turn`');
  });
});
