import { expect, it } from 'vitest';
import type { Fault } from '../../../../src/lab/faults/fault.ts';
import { CORRECT_CODE } from '../../../../src/kvpaxos/testing/protocol-rules.ts';
import { simulate } from '../../../../src/kvpaxos/testing/sim/simulate.ts';
import type { Scenario } from '../../../../src/lab/scenario/scenario.ts';
import { ADD_SPARE, LATE, scenarioUntil } from './operator-scenarios.ts';

const NEVER_CAUGHT_UP = {
  ...CORRECT_CODE,
  rules: { ...CORRECT_CODE.rules, hasCaughtUp: () => false },
};

const withOperator = (faults: Fault[], writers = 1, cluster: Scenario['cluster'] = {}): Scenario =>
  scenarioUntil(100, { cluster: { spares: 1, ...cluster }, faults, operatorProgress: { writers } });

const upgrades = (...targets: number[]): Fault[] =>
  targets.map((target) => ({ kind: 'upgrade', target, atMs: 50, forMs: 10 }));

it.each<[Fault, string]>([
  [ADD_SPARE, 'membership change (add) has not completed'],
  [{ kind: 'transfer', to: 1, ...LATE }, 'transfer to r1 has not completed'],
  [{ kind: 'wipe', target: 1, atMs: 60, forMs: 9000 }, 'r1 has not regained its vote'],
])('an unfinished $0.kind fails the run only with operatorProgress', (fault, detail) => {
  const scenario = withOperator([fault]);
  const { operatorProgress: _, ...lenient } = scenario;
  expect(simulate(scenario, CORRECT_CODE).failures).toEqual([]);
  expect(simulate(scenario, NEVER_CAUGHT_UP).failures[0]?.detail).toContain(detail);
  expect(simulate(lenient, NEVER_CAUGHT_UP).failures).toEqual([]);
});

it.each<[string, Scenario]>([
  ['a transfer names a non-voter', withOperator([{ kind: 'transfer', to: 3, ...LATE }])],
  [
    'a new member cannot read the format',
    withOperator([...upgrades(0, 1, 2), ADD_SPARE], 1, { software: 3 }),
  ],
  [
    'catching up is slower than the requested load',
    withOperator([ADD_SPARE], 32, { settings: { messageEntries: 1 } }),
  ],
])('a correct cluster passes if %s', (_, scenario) => {
  expect(simulate(scenario, CORRECT_CODE).failures).toEqual([]);
});

it.each([
  [[0, 1, 2], 4],
  [[0, 1], 2],
])(
  'a change with afterUpgrade waits for all replicas when %j are upgraded',
  (targets, faultsBegun) => {
    const change: Fault = {
      kind: 'change-settings',
      target: 0,
      settings: {},
      afterUpgrade: true,
      atMs: 0,
      forMs: 10,
    };
    const scenario = scenarioUntil(800, {
      cluster: { software: 3 },
      faults: [...upgrades(...targets), change],
    });
    expect(simulate(scenario, CORRECT_CODE).faultsBegun).toBe(faultsBegun);
  },
);

it('a long lease excuses an outage while the files still request it', () => {
  const settings = { reads: 'lease', leaseMs: 4000 } as const;
  const faults = [0, 1, 2].map((target): Fault => ({
    kind: 'change-settings',
    target,
    settings,
    atMs: 50,
    forMs: 10,
  }));
  const { failures, history } = simulate(scenarioUntil(500, { faults }), CORRECT_CODE);
  expect(history.at(-1)?.type).not.toBe('ok');
  expect(failures).toEqual([]);
});
