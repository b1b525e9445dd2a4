// Tests which errors the liveness check tolerates in a healthy cluster.

import { expect, test } from 'vitest';
import { mayFailWhenHealthy } from '../../../../src/kvpaxos/testing/world/limits.ts';
import { scenarioUntil } from './operator-scenarios.ts';
import type { StoreScenario } from '../../../../src/kvpaxos/testing/store-scenario.ts';

test('an append may fail only if the writes to its key can exceed the size limit', () => {
  const operation = { kind: 'append', key: 'x', value: '-'.repeat(600_000) } as const;
  const mayFail = (rounds: number, key: string): boolean => {
    const clients = [{ rounds, operations: [{ afterMs: 0, operation }] }];
    return mayFailWhenHealthy(
      scenarioUntil(0, { clients }) as StoreScenario,
      { ...operation, key },
      'fail',
    );
  };
  expect([mayFail(2, 'x'), mayFail(1, 'x'), mayFail(2, 'y')]).toEqual([true, false, false]);
});
