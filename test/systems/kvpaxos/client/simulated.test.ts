// Tests the client library against simulated replicas.

import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import type { Scenario } from '../../../../src/lab/scenario/scenario.ts';
import { CORRECT_CODE } from '../../../../src/systems/kvpaxos/testing/protocol-rules.ts';
import { simulate } from '../../../../src/systems/kvpaxos/testing/sim/simulate.ts';

test('pipelined calls cause no retry storm when most messages break their connection', () => {
  const text = readFileSync(new URL('fixtures/retry-storm.json', import.meta.url), 'utf8');
  const { steps, failures } = simulate(JSON.parse(text) as Scenario, CORRECT_CODE, {
    stepsMax: 5000,
  });
  expect(failures).toEqual([]);
  expect(steps).toBeLessThan(2000);
});
