// Tests the simulator's liveness checks, which require clients to be served whenever no fault
// prevents it.

import { describe, expect, it } from 'vitest';
import type { Fault } from '../../../../src/lab/faults/fault.ts';
import { CORRECT_CODE } from '../../../../src/kvpaxos/testing/protocol-rules.ts';
import { simulate } from '../../../../src/kvpaxos/testing/sim/simulate.ts';
import { checkRun } from '../../../../src/lab/run/check-run.ts';
import type { ClientPlan, Scenario } from '../../../../src/lab/scenario/scenario.ts';
import type { Rules } from '../../../../src/kvpaxos/paxos/rules.ts';

const put = (afterMs: number): ClientPlan['operations'][number] => ({
  afterMs,
  operation: { kind: 'put', key: 'x', value: 'a' },
});
const readHere = (afterMs: number): ClientPlan['operations'][number] => ({
  afterMs,
  operation: { kind: 'get', key: 'x' },
  read: 'here',
});

function scenario(clients: readonly ClientPlan[], faults: readonly Fault[] = []): Scenario {
  return {
    format: 'linlab/scenario@1',
    replicas: 3,
    clients,
    faults,
    noise: null,
    seed: 0,
    cluster: { settings: { pendingMax: 2 } },
    overrides: [],
    progressWithinMs: 10_000,
  };
}

function simulateAndCheck(run: Scenario, rules: Partial<Rules> = {}): ReturnType<typeof checkRun> {
  return checkRun(simulate(run, { ...CORRECT_CODE, rules: { ...CORRECT_CODE.rules, ...rules } }));
}

/**
 * Two clients read from r1 while `dropReadIndex` keeps r1's read-index requests from reaching the
 * leader.
 */
const stalledReaders: readonly ClientPlan[] = [
  { firstReplica: 1, operations: [readHere(450)] },
  { firstReplica: 1, operations: [readHere(450)] },
];
const dropReadIndex: Fault = {
  kind: 'drop',
  message: 'read-index',
  perMille: 1000,
  atMs: 400,
  forMs: 300,
};

describe('the liveness check after all faults have ended', () => {
  it('detects a replica that can no longer serve reads, even if the scenario has no further reads', () => {
    expect(simulateAndCheck(scenario(stalledReaders, [dropReadIndex])).verdict).toBe(
      'linearizable',
    );
    const { anomaly, explanation } = simulateAndCheck(scenario(stalledReaders, [dropReadIndex]), {
      givesUpRead: () => false,
    });
    expect(anomaly).toBe('liveness');
    expect(explanation).toMatch(
      /a client of r[12] is still not served promptly \d+ ms after all faults had ended: its get at/,
    );
  });

  it('reports a liveness violation when no operation succeeds', () => {
    const { anomaly, explanation } = simulateAndCheck(scenario([{ operations: [put(0)] }]), {
      isPhase2Quorum: () => false,
    });
    expect([anomaly, explanation]).toEqual([
      'liveness',
      expect.stringContaining('no operation succeeded'),
    ]);
  });
});

describe('the liveness check during fault-free periods', () => {
  const lateReader: ClientPlan = { firstReplica: 1, operations: [readHere(9000)] };

  it('reports a timed-out operation with its client, start time and duration', () => {
    const { anomaly, explanation } = simulateAndCheck(
      scenario([...stalledReaders, lateReader], [dropReadIndex]),
      {
        givesUpRead: () => false,
      },
    );
    expect(anomaly).toBe('liveness');
    expect(explanation).toMatch(/the get of c2 at 9000 ms took 1000 ms .* had been fault-free/);
  });

  it('detects a re-elected leader whose request queue is still full from an earlier term', () => {
    const isolateLeader = { kind: 'isolate', target: 0 } as const;
    const faults: readonly Fault[] = [
      { kind: 'partition', shape: isolateLeader, atMs: 400, forMs: 2000 },
      { kind: 'drop', message: 'request', perMille: 1000, atMs: 460, forMs: 1500 },
      { kind: 'transfer', to: 0, atMs: 3000, forMs: 500 },
    ];
    const minorityClient: ClientPlan = { firstReplica: 0, operations: [put(200), put(200)] };
    const majorityClient: ClientPlan = {
      firstReplica: 1,
      operations: [put(2100), put(20), put(20)],
    };
    const run = scenario(
      [minorityClient, minorityClient, majorityClient, { operations: [put(9000)] }],
      faults,
    );
    expect(simulateAndCheck(run).verdict).toBe('linearizable');
    const { anomaly, explanation } = simulateAndCheck(run, { stopsWaiting: () => false });
    expect(anomaly).toBe('liveness');
    expect(explanation).toMatch(/the put of c3 at 9000 ms took 1000 ms .* had been fault-free/);
  });

  it('does not report an operation that times out during a partition', () => {
    const fullPartition: Fault = {
      kind: 'partition',
      shape: { kind: 'groups', groups: [] },
      atMs: 8900,
      forMs: 3000,
    };
    const run = scenario([{ operations: [put(9000)] }], [fullPartition]);
    expect(simulateAndCheck(run).verdict).toBe('linearizable');
  });
});
