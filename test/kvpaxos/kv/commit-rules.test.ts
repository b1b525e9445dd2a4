// Checks that linlab detects incorrect rules for multi-key commits and key expiry.

import { expect, test } from 'vitest';
import { checkRun } from '../../../src/lab/run/check-run.ts';
import type { Scenario } from '../../../src/lab/scenario/scenario.ts';
import { parseScenario } from '../../../src/builtin/formats.ts';
import { CORRECT_CODE } from '../../../src/kvpaxos/testing/protocol-rules.ts';
import { simulate } from '../../../src/kvpaxos/testing/sim/simulate.ts';
import type { Rules } from '../../../src/kvpaxos/paxos/rules.ts';

const buildScenario = (clients: object[], cluster = {}): Scenario =>
  parseScenario(
    JSON.stringify({
      format: 'linlab/scenario@1',
      replicas: 3,
      cluster,
      faults: [],
      clients,
    }),
    'inline',
  );

const invoke = (operation: object, afterMs = 0) => ({ afterMs, operation });

/** Only one of the commit's two conditions holds. */
const ONE_FALSE_CONDITION = buildScenario([
  {
    operations: [
      invoke({ kind: 'put', key: 'y', value: 'a' }),
      invoke({ kind: 'commit', if: { x: null, y: null }, set: { x: 'b' } }),
      invoke({ kind: 'get', key: 'x' }),
    ],
  },
]);

/**
 * The first read goes to a replica whose clock runs ahead, so the key appears to that replica to
 * have expired.
 */
const READ_NEAR_EXPIRY = buildScenario(
  [
    { operations: [invoke({ kind: 'commit', if: {}, set: { x: 'a' }, ttlMs: 400 })] },
    {
      firstReplica: 1,
      operations: [
        { ...invoke({ kind: 'get', key: 'x' }, 360), read: 'here' },
        invoke({ kind: 'get', key: 'x' }),
      ],
    },
  ],
  { clocksPerMille: [0, 500, 500] },
);

const INCORRECT_RULES: readonly (readonly [
  description: string,
  scenario: Scenario,
  rules: Partial<Rules>,
])[] = [
  [
    'a commit succeeds although one of its conditions is false',
    ONE_FALSE_CONDITION,
    { commits: ({ set }) => ({ isDone: true, writes: set }) },
  ],
  [
    'a rejected commit still writes its keys',
    ONE_FALSE_CONDITION,
    { commits: ({ set }) => ({ isDone: false, writes: set }) },
  ],
  [
    'a replica expires keys by its local clock',
    READ_NEAR_EXPIRY,
    { hidesBeforeEnd: (atMs, _logMs, localMs) => atMs < localMs },
  ],
];

test.each(INCORRECT_RULES)('detects a violation when %s', (_description, scenario, overrides) => {
  expect(checkRun(simulate(scenario, CORRECT_CODE)).verdict).toBe('linearizable');
  const code = { ...CORRECT_CODE, rules: { ...CORRECT_CODE.rules, ...overrides } };
  expect(checkRun(simulate(scenario, code)).verdict).toBe('violation');
});
