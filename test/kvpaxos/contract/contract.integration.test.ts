// Contract tests that kvpaxos must pass on both the `sim` and `zeromq` hosts.

import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { HostName, RunningSystem } from '../../../src/lab/run/system.ts';
import { checkRun } from '../../../src/lab/run/check-run.ts';
import type { RunOutcome } from '../../../src/lab/run/outcome.ts';
import type { Fault } from '../../../src/lab/faults/fault.ts';
import { CORRECT_STORE, findSystem } from '../../../src/kvpaxos/testing/registry.ts';
import { client, mixedClients, get, put, scenario, SCENARIOS } from './scenarios.ts';

const HOSTS: readonly HostName[] = ['sim', 'zeromq'];

function outputs(outcome: RunOutcome, process: number): unknown[] {
  return outcome.history
    .filter((event) => event.process === process && event.type !== 'invoke')
    .map((event) => (event.type === 'ok' ? event.output : event.type));
}

describe.each(HOSTS)('on host %s', (host) => {
  let system: RunningSystem;
  beforeAll(async () => {
    system = await CORRECT_STORE.start(host);
  });
  afterAll(() => system.stop());

  async function runAndCheck(
    faults: readonly Fault[],
    clients = mixedClients(3, 6),
  ): Promise<RunOutcome> {
    const outcome = await system.execute(scenario({ clients, faults }));
    expect(checkRun(outcome).verdict).toBe('linearizable');
    expect(outcome.failures).toEqual([]);
    return outcome;
  }

  it('a get returns the value of an earlier put', async () => {
    const outcome = await runAndCheck(
      [],
      [client([0, put('x', '1')], [5, get('x')], [5, get('y')])],
    );
    expect(outputs(outcome, 0)).toEqual([null, '1', null]);
  });

  it('keeps acknowledged writes when every replica crashes', async () => {
    const faults = [0, 1, 2].map((target): Fault => {
      return { kind: 'crash', target, atMs: 400, forMs: 100 + 10 * target };
    });
    const outcome = await runAndCheck(faults, [client([0, put('x', '1')], [700, get('x')])]);
    expect(outputs(outcome, 0)).toEqual([null, '1']);
    expect(outcome.faultsBegun).toBe(3);
  });

  it('keeps serving requests when the leader is temporarily isolated', async () => {
    const shape = { kind: 'isolate', target: 'leader' } as const;
    const outcome = await runAndCheck([{ kind: 'partition', shape, atMs: 100, forMs: 400 }]);
    expect(outcome.history.filter(({ type }) => type === 'ok').length).toBeGreaterThan(12);
  });

  it('stays linearizable when the leader is paused', async () => {
    await runAndCheck([{ kind: 'pause', target: 'leader', atMs: 100, forMs: 500 }]);
  });

  it('stays linearizable when messages are dropped, duplicated and delayed', async () => {
    await runAndCheck([
      { kind: 'drop', perMille: 250, atMs: 0, forMs: 400 },
      { kind: 'duplicate', perMille: 400, maxMs: 60, atMs: 0, forMs: 400 },
      { kind: 'delay', perMille: 400, maxMs: 90, atMs: 0, forMs: 400 },
    ]);
  });

  it('records a timed-out operation as indeterminate and continues the client under a new process ID', async () => {
    const shape = { kind: 'groups', groups: [[0], [1], [2]] } as const;
    const outcome = await runAndCheck(
      [{ kind: 'partition', shape, atMs: 200, forMs: 2000 }],
      // The first put completes before the partition, so the client has a registered session.
      [client([0, put('x', '0')], [150, put('x', '1')], [1500, get('x')])],
    );
    expect(outputs(outcome, 0)).toEqual([null, 'info']);
    expect(outputs(outcome, 1)).toHaveLength(1);
  });

  it('produces the same outcome and trace hash when a scenario runs twice', async () => {
    const testScenario = SCENARIOS[5] ?? scenario({ clients: mixedClients(1, 1) });
    const first = await system.execute(testScenario);
    const second = await system.execute(testScenario);
    expect(second).toEqual(first);
  });
});

describe('host equivalence', () => {
  let hosts: RunningSystem[];
  beforeAll(async () => {
    hosts = await Promise.all(HOSTS.map((host) => CORRECT_STORE.start(host)));
  });
  afterAll(() => Promise.all(hosts.map((host) => host.stop())));

  it.each(SCENARIOS)(
    'sim and zeromq produce the same outcome for the scenario $name',
    async (testScenario) => {
      const options = { trace: true, deviations: true };
      const [simulated, real] = await Promise.all(
        hosts.map((host) => host.execute(testScenario, options)),
      );
      expect(real?.traceHash).toBe(simulated?.traceHash);
      expect(real?.history).toEqual(simulated?.history);
      expect(real).toEqual(simulated);
    },
  );

  it('sim and zeromq produce the same outcome for a mutant', async () => {
    const mutant = findSystem('kvpaxos:no-dedup') ?? CORRECT_STORE;
    const [simulated, real] = await Promise.all(HOSTS.map((host) => mutant.start(host)));
    try {
      const testScenario = SCENARIOS[9] ?? scenario({ clients: mixedClients(1, 1) });
      expect(await real?.execute(testScenario)).toEqual(await simulated?.execute(testScenario));
    } finally {
      await real?.stop();
    }
  });
});
