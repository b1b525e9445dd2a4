// @module-tag search

import { test } from 'vitest';
import { expectSameOverZeromq, scenariosIn } from './saved-scenarios.ts';

test.each(scenariosIn('mutants'))('%s fails over ZeroMQ as in the simulator', (_, scenario) =>
  expectSameOverZeromq(scenario.expected?.system ?? '', [scenario]),
);

test.each(['mutants', 'crafted', 'found'])(
  'the correct store runs scenarios/%s over ZeroMQ as in the simulator',
  (subdirectory) =>
    expectSameOverZeromq(
      'kvpaxos',
      scenariosIn(subdirectory).map(([, scenario]) => scenario),
    ),
);
