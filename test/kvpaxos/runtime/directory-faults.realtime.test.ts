// Tests directory faults on the live host, which starts real processes on the wrong data directory
// or on a locked one.

import { expect, test } from 'vitest';
import type { Fault } from '../../../src/lab/faults/fault.ts';
import type { RunOutcome } from '../../../src/lab/run/outcome.ts';
import type { SystemUnderTest } from '../../../src/lab/run/system.ts';
import { checkRun } from '../../../src/lab/run/check-run.ts';
import { CORRECT_STORE } from '../../../src/kvpaxos/testing/registry.ts';
import { noDirectoryChecks } from './fixtures/no-directory-checks.ts';

const timing = { atMs: 0, forMs: 50 };
const FAULTS: readonly Fault[] = [
  { kind: 'wrong-folder', target: 1, of: 0, ...timing },
  { kind: 'wrong-folder', target: 2, of: 'another-cluster', ...timing },
  { kind: 'second-start', target: 0, ...timing },
];

async function runWithDirectoryFaults(
  system: SystemUnderTest,
  progressWithinMs: number | null,
): Promise<RunOutcome> {
  const live = await system.start('live');
  const operations = [{ afterMs: 100, operation: { kind: 'put', key: 'x', value: 'a' } } as const];
  try {
    return await live.execute({
      format: 'linlab/scenario@1',
      replicas: 3,
      noise: null,
      seed: 0,
      overrides: [],
      clients: [{ rounds: 2, operations }],
      faults: FAULTS,
      progressWithinMs,
    });
  } finally {
    await live.stop();
  }
}

test('kvpaxos rejects a data directory that is locked or has another owner, and keeps serving requests', async () => {
  const outcome = await runWithDirectoryFaults(CORRECT_STORE, 30_000);
  expect(outcome.faultsBegun).toBe(3);
  expect(outcome.history).toHaveLength(4);
  expect(checkRun(outcome).verdict).toBe('linearizable');
});

test('every directory fault detects a mutant that skips the owner and lock checks', async () => {
  const { failures } = await runWithDirectoryFaults(noDirectoryChecks, null);
  const violations = failures.flatMap((failure) =>
    failure.kind === 'invariant' ? [`r${String(failure.replica)} ${failure.detail}`] : [],
  );
  expect(violations.sort()).toEqual([
    'r0 is still running, but a second process has opened its data directory',
    'r1 opens a copy of the data directory of r0',
    'r2 opens a data directory of another cluster',
  ]);
});
