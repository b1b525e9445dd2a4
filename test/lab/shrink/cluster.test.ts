// The shrinker must apply each simplification of the cluster and its clients only if the failure
// persists.

// @module-tag sampled

import { describe, expect, test } from 'vitest';
import type { Fault } from '../../../src/lab/faults/fault.ts';
import { CORRECT_CODE } from '../../../src/kvpaxos/testing/protocol-rules.ts';
import type { RunOutcome } from '../../../src/lab/run/outcome.ts';
import { simulate } from '../../../src/kvpaxos/testing/sim/simulate.ts';
import { DEFAULT_LIMITS, generateScenario } from '../../../src/lab/generate/generate.ts';
import { newGenerator } from '../../kvpaxos/plain-cases.ts';
import { formatScenario, parseScenario } from '../../../src/builtin/formats.ts';
import type { Scenario } from '../../../src/lab/scenario/scenario.ts';
import { shrink } from '../../kvpaxos/store-shrinker.ts';
import { weightOf } from '../../../src/lab/shrink/parts.ts';
import { KVPAXOS_SHRINK_HOOKS } from '../../../src/kvpaxos/testing/shrink/shrinking.ts';
import type { Execute } from '../../../src/lab/shrink/state.ts';
import { FAULT_KINDS } from '../../../src/kvpaxos/testing/faults.ts';
import { runs } from '../../support/runs.ts';

const EMPTY_SCENARIO: Scenario = {
  format: 'linlab/scenario@1',
  replicas: 3,
  clients: [],
  faults: [],
  noise: null,
  seed: 0,
  overrides: [],
  progressWithinMs: null,
};
const EMPTY_OUTCOME: RunOutcome = simulate(EMPTY_SCENARIO, CORRECT_CODE);

/**
 * Returns a stub executor that reports a failure for every scenario that satisfies the predicate.
 */
function failsWhile(shouldFail: (scenario: Scenario) => boolean): Execute {
  const failure = { kind: 'liveness', atMs: 0, detail: 'stub failure' } as const;
  return (scenario) =>
    Promise.resolve(
      shouldFail(scenario) ? { ...EMPTY_OUTCOME, failures: [failure] } : EMPTY_OUTCOME,
    );
}

async function shrinkWhile(
  scenario: Scenario,
  shouldFail: (scenario: Scenario) => boolean,
): Promise<Scenario> {
  const execute = failsWhile(shouldFail);
  return (await shrink({ scenario, signature: 'liveness', execute })).scenario;
}

const period = { atMs: 100, forMs: 100 };
const FAULTS: Fault[] = [
  { kind: 'tear', target: 4, ...period },
  { kind: 'reconfigure', change: { kind: 'set', voters: [0, 1, 4] }, ...period },
  { kind: 'transfer', to: 4, ...period },
];
const COMPLEX_SCENARIO: Scenario = {
  ...EMPTY_SCENARIO,
  replicas: 3,
  cluster: {
    spares: 2,
    settings: { reads: 'lease', snapshotEverySlots: 6, keepSlots: 2 },
    quorums: { phase1: 3, phase2: 1 },
    clocksPerMille: [50, 0, -50, 50, 0],
    software: 1,
  },
  clients: [
    {
      pipeline: 2,
      operations: [
        { afterMs: 0, operation: { kind: 'get', key: 'x' }, read: 'here' },
        { afterMs: 0, operation: { kind: 'get', key: 'x' }, read: 'here' },
      ],
    },
    { operations: [{ afterMs: 0, operation: { kind: 'put', key: 'x', value: 'a' } }] },
  ],
  faults: FAULTS,
  overrides: [
    { kind: 'drop', from: 'c2', to: 'r0', message: 'request', about: 'c2/1', occurrence: 0 },
    { kind: 'drop', from: 'c5', to: 'r0', message: 'request', about: 'c5/1', occurrence: 0 },
  ],
  progressWithinMs: 1000,
  progressBy: 'quorum',
};

describe('shrinking cluster options', () => {
  test('removes all cluster options if the failure needs none', async () => {
    const result = await shrinkWhile(COMPLEX_SCENARIO, () => true);
    expect(result).toStrictEqual({ ...EMPTY_SCENARIO, clients: [{ operations: [] }] });
  });

  const parts: [string, (scenario: Scenario) => boolean, Scenario['cluster']][] = [
    [
      'one of several settings',
      (s) => s.cluster?.settings?.keepSlots === 2,
      {
        settings: { keepSlots: 2 },
      },
    ],
    [
      'the quorums',
      (s) => s.cluster?.quorums !== undefined,
      {
        quorums: { phase1: 3, phase2: 1 },
      },
    ],
    [
      'one clock',
      (s) => s.cluster?.clocksPerMille?.[2] === -50,
      {
        clocksPerMille: [0, 0, -50],
      },
    ],
    ['a spare', (s) => (s.cluster?.spares ?? 0) >= 1, { spares: 1 }],
    ['the software version', (s) => s.cluster?.software === 1, { software: 1 }],
  ];
  test.each(parts)(
    'keeps only %s if the failure needs nothing else',
    async (_, shouldFail, cluster) => {
      expect((await shrinkWhile(COMPLEX_SCENARIO, shouldFail)).cluster).toStrictEqual(cluster);
    },
  );
});

describe('shrinking faults', () => {
  test.each(['tear', 'damage', 'wipe', 'disk-full', 'upgrade'] as const)(
    'replaces %s with a crash only if the failure persists',
    async (kind) => {
      const scenario: Scenario = { ...EMPTY_SCENARIO, faults: [{ kind, target: 1, ...period }] };
      const anyFaultResult = await shrinkWhile(scenario, ({ faults }) => faults.length > 0);
      expect(anyFaultResult.faults.map((fault) => fault.kind)).toEqual(['crash']);
      const sameKindResult = await shrinkWhile(scenario, ({ faults }) => faults[0]?.kind === kind);
      expect(sameKindResult.faults.map((fault) => fault.kind)).toEqual([kind]);
    },
  );

  test('remaps fault targets to existing replicas when the cluster shrinks', async () => {
    const result = await shrinkWhile(
      COMPLEX_SCENARIO,
      ({ faults }) => faults.length === FAULTS.length,
    );
    expect(result.cluster).toBeUndefined();
    expect(result.faults).toMatchObject([
      { kind: 'crash', target: 1 },
      { change: { voters: [0, 1] } },
      { to: 1 },
    ]);
  });

  test('moves a network fault on one replica to a remaining replica when the cluster shrinks', async () => {
    const only = { target: 4, direction: 'in' } as const;
    const scenario: Scenario = {
      ...COMPLEX_SCENARIO,
      faults: [{ kind: 'drop', perMille: 1000, only, ...period }],
    };
    const result = await shrinkWhile(scenario, ({ faults }) =>
      faults.some((fault) => 'only' in fault),
    );
    expect(result.cluster).toBeUndefined();
    expect(result.faults).toMatchObject([{ only: { target: 1, direction: 'in' } }]);
  });

  test('resets the seed to 0 unless it determines how writes are torn or which quorum recovers', async () => {
    const torn: Scenario = {
      ...EMPTY_SCENARIO,
      seed: 7,
      faults: [{ kind: 'tear', target: 1, ...period }],
    };
    const shouldFail = ({ faults }: Scenario): boolean => faults[0]?.kind === 'tear';
    expect((await shrinkWhile(torn, shouldFail)).seed).toBe(7);
    const wiped: Scenario = { ...torn, faults: [{ kind: 'wipe', target: 1, ...period }] };
    expect((await shrinkWhile(wiped, ({ faults }) => faults[0]?.kind === 'wipe')).seed).toBe(0);
    const healed: Scenario = {
      ...EMPTY_SCENARIO,
      seed: 7,
      progressWithinMs: 9,
      progressBy: 'quorum',
    };
    expect((await shrinkWhile(healed, (candidate) => candidate.progressBy === 'quorum')).seed).toBe(
      7,
    );
    expect((await shrinkWhile(healed, () => true)).progressBy).toBeUndefined();
  });
});

describe('shrinking clients', () => {
  test('removes pipelining and updates the client IDs in message overrides to match', async () => {
    const result = await shrinkWhile(COMPLEX_SCENARIO, ({ overrides, clients }) => {
      return overrides.length === 2 && clients.length === 2;
    });
    expect(result.clients.map(({ pipeline }) => pipeline)).toEqual([undefined, undefined]);
    expect(result.overrides).toMatchObject([{ from: 'c1' }, { from: 'c3', about: 'c3/1' }]);
  });

  test('keeps pipelining and a local read if the failure needs them', async () => {
    const result = await shrinkWhile(COMPLEX_SCENARIO, ({ clients }) => {
      const [first] = clients;
      return first?.pipeline === 2 && first.operations.some(({ read }) => read === 'here');
    });
    expect(result.clients).toMatchObject([{ pipeline: 2, operations: [{ read: 'here' }] }]);
  });

  test('replaces a local read with a leader read if the failure persists', async () => {
    const result = await shrinkWhile(
      COMPLEX_SCENARIO,
      ({ clients }) => (clients[0]?.operations.length ?? 0) > 0,
    );
    expect(result.clients.flatMap(({ operations }) => operations).map(({ read }) => read)).toEqual([
      undefined,
    ]);
  });
});

test('every shrink candidate is a valid scenario file', { tags: 'slow' }, async () => {
  const generator = newGenerator({ ...DEFAULT_LIMITS, replicas: 5, faults: FAULT_KINDS });
  for (let index = 0; index < runs(20); index++) {
    const scenario = generateScenario(generator, 3, index);
    let candidateCount = 0;
    await shrinkWhile(scenario, (candidate) => {
      // Accept about half of the candidates.
      const text = formatScenario(candidate);
      expect(parseScenario(text, 'a.json')).toStrictEqual(candidate);
      return ++candidateCount % 2 === 0 && candidate.faults.length > 1;
    });
    expect(candidateCount).toBeGreaterThan(20);
  }
});

test('clamps clock drift to the default bound when the clockDriftPerMille setting is removed', async () => {
  const wide: Scenario = {
    ...EMPTY_SCENARIO,
    cluster: { settings: { clockDriftPerMille: 100 }, clocksPerMille: [-100, 100, 20] },
  };
  const allClocksDrift = ({ cluster }: Scenario): boolean =>
    (cluster?.clocksPerMille ?? []).every((drift) => drift !== 0) && cluster !== undefined;
  const { cluster } = await shrinkWhile(wide, allClocksDrift);
  expect(cluster).toEqual({ clocksPerMille: [-50, 50, 20] });
});

const READ = { afterMs: 0, operation: { kind: 'get', key: 'x' } } as const;

test.each([2, 3, 6, 7])(
  'a client keeps exactly the %i rounds that its failure needs',
  async (needed) => {
    const scenario = { ...EMPTY_SCENARIO, clients: [{ rounds: 8, operations: [READ] }] };
    const { clients } = await shrinkWhile(
      scenario,
      (each) => (each.clients[0]?.rounds ?? 1) >= needed,
    );
    expect(clients[0]?.rounds).toBe(needed);
  },
);

test('random delivery makes a scenario larger than a few more explicit parts do', () => {
  const weigh = (faults: Fault[]) => weightOf({ ...EMPTY_SCENARIO, faults }, KVPAXOS_SHRINK_HOOKS);
  expect(weigh([{ kind: 'drop', perMille: 500, ...period }])).toBeGreaterThan(weigh(FAULTS));
  expect(weigh([{ kind: 'drop', perMille: 1000, ...period }])).toBeLessThan(weigh(FAULTS));
});

test('the result is the smallest scenario that has failed, even if its pass has moved on', async () => {
  const noise = { delayMsMax: 5, dropPerMille: 0, duplicatePerMille: 0, diskMsMax: 0 };
  const scenario = { ...EMPTY_SCENARIO, noise, clients: [{ operations: Array(4).fill(READ) }] };
  // Only the random walk over nearby scenarios tries another replica, and it counts only parts.
  const shrunk = await shrinkWhile(
    scenario,
    ({ clients: [plan], noise: kept, replicas }) =>
      replicas === 3 && plan?.operations.length === 4 && (kept !== null || plan.firstReplica === 2),
  );
  expect(shrunk.noise).toBeNull();
});
