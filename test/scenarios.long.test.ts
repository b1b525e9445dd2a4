import { test } from 'vitest';
import { expectSameOverZeromq, scenariosIn } from './saved-scenarios.ts';

test.each(scenariosIn('mutants'))('%s fails over ZeroMQ as in the simulator', (_, scenario) =>
  expectSameOverZeromq(scenario.expected?.system ?? '', [scenario]),
);

test.each(['mutants', 'crafted', 'found'])(
  'the correct store runs scenarios/%s over ZeroMQ as in the simulator',
  (subfolder) =>
    expectSameOverZeromq(
      'kvpaxos',
      scenariosIn(subfolder).map(([, scenario]) => scenario),
    ),
);
