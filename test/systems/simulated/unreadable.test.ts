import { expect, it } from 'vitest';
import type { Operations } from '../../../src/lab/run/operations.ts';
import { DAMAGE_ADVICE, EMPTY_OUTCOME } from '../../../src/lab/run/outcome.ts';
import { checkUnreadable } from '../../../src/systems/simulated/unreadable.ts';
import { scenarioWith } from './systems.ts';

it.each([
  ['reports a failed read with any message', { undecided: 'no data', mayBeDamaged: true }, 1],
  ['ignores a message that only mentions damage', { undecided: `a log${DAMAGE_ADVICE}` }, 0],
] as const)('the check for unreadable data %s', async (_, problem, count) => {
  const outcome = { ...EMPTY_OUTCOME, nodeNames: ['n0'], ...problem };
  const { failures } = await checkUnreadable(
    scenarioWith([], { faults: [{ kind: 'crash', target: 0, atMs: 1, forMs: 1 }] }),
    outcome,
    { kinds: [] } as unknown as Operations,
    async ({ faults }) => (faults.length === 0 ? EMPTY_OUTCOME : outcome),
  );
  expect(failures).toHaveLength(count);
});
