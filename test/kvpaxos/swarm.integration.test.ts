// Checks that cases with swarm features run identically over ZeroMQ.

// @module-tag sampled

import { expect, it } from 'vitest';
import { DEFAULT_LIMITS, generateScenario, newGenerator } from '../../src/lab/generate/generate.ts';
import { FAULT_KINDS } from '../../src/kvpaxos/testing/faults.ts';
import { STORE_CASES } from '../../src/kvpaxos/testing/generate/generator.ts';
import { runs } from '../support/runs.ts';
import { expectSameOverZeromq } from '../saved-scenarios.ts';
import {
  ADD_SPARE,
  holdHeartbeat,
  RESTART,
  scenarioUntil,
} from './testing/world/operator-scenarios.ts';

it(
  'cases with listings, watches and broken connections have the same trace over ZeroMQ',
  { tags: 'search' },
  async () => {
    const generator = newGenerator({
      ...DEFAULT_LIMITS,
      replicas: 3,
      faults: FAULT_KINDS,
      ...STORE_CASES,
    });
    const scenarios = Array.from({ length: 600 }, (_, index) =>
      generateScenario(generator, 52, index),
    ).filter((scenario) =>
      ['list-entries', 'watch-keys', 'disconnects', 'crash'].every((word) =>
        JSON.stringify(scenario).includes(word),
      ),
    );
    expect(scenarios.length).toBeGreaterThan(3);
    await expectSameOverZeromq('kvpaxos', scenarios.slice(0, runs(4, 2)));
  },
);

it('a message held across a restart and a change under load have the same trace over ZeroMQ', async () => {
  const faults = [holdHeartbeat('end'), RESTART, ADD_SPARE];
  const fields = { cluster: { spares: 1 }, faults, operatorProgress: { writers: 4 } };
  await expectSameOverZeromq('kvpaxos', [scenarioUntil(300, fields)]);
});
