// Checks that runs expose bugs in the client library, the server and the replica.

import { expect, it } from 'vitest';
import { performAction } from '../../src/kvpaxos/testing/sim/simulate.ts';
import { checkRun } from '../../src/lab/run/check-run.ts';
import { client, get, put, scenario } from './contract/scenarios.ts';
import { PLANTED_BUGS, savedScenarioOf, simulateWith, withClientEffects } from './planted-bugs.ts';

it.each(PLANTED_BUGS)('the scenario $name fails only with its bug', { tags: 'slow' }, (planted) => {
  const saved = savedScenarioOf(planted);
  expect(checkRun(simulateWith(planted.bug, saved)).signature).toMatch(planted.signature);
  expect(checkRun(simulateWith(performAction, saved)).verdict).toBe('linearizable');
});

it(
  'a run fails if a client reports an append beyond the size limit as successful',
  { tags: 'slow' },
  () => {
    const append = { kind: 'append', key: 'x', value: 'b' } as const;
    const overflow = scenario({
      clients: [client([0, put('x', 'a'.repeat(1 << 20))], [0, append], [0, get('x')])],
    });
    const bug = withClientEffects((effect) =>
      effect.kind === 'complete' && effect.outcome.kind === 'fail'
        ? { ...effect, outcome: { kind: 'ok', output: null } }
        : effect,
    );
    expect(checkRun(simulateWith(bug, overflow)).signature).toBe('stale-read');
    expect(checkRun(simulateWith(performAction, overflow)).verdict).toBe('linearizable');
  },
);
