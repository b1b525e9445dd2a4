// Tests the live host's liveness check with fake client sessions. Retries and the deadline advance
// by the same timer ticks, so machine load cannot affect the result.

import { expect, it } from 'vitest';
import type { OperationOutcome } from '../../../src/kvpaxos/client/outcome.ts';
import { checkClientProgress } from '../../../src/kvpaxos/testing/live/liveness.ts';

const WITHIN_MS = 100;

/** Creates a fake client whose first `failureCount` operations get no response. */
function createFakeClient(failureCount: number) {
  let invocations = 0;
  const invoke = (): Promise<OperationOutcome> => {
    const succeeds = invocations++ >= failureCount;
    return Promise.resolve(
      succeeds ? { kind: 'ok', output: null } : { kind: 'info', reason: 'no response' },
    );
  };
  return { client: { invoke } };
}

const checkFakeClients = (...failureCounts: number[]) =>
  checkClientProgress(
    WITHIN_MS,
    new Map(
      failureCounts.map((failureCount, index) => [
        `c${String(index)}`,
        createFakeClient(failureCount),
      ]),
    ),
  );

it('the liveness check passes when every client gets a response before the deadline', async () => {
  expect(await checkFakeClients(0, 2)).toBeNull();
});

it('the liveness check distinguishes a client that is served late from one that is never served', async () => {
  expect(await checkFakeClients(0, 18)).toEqual({
    kind: 'late',
    detail: expect.stringMatching(
      /^c1 was served, but not within 100 ms .* may have been overloaded/,
    ),
  });
  expect(await checkFakeClients(0, Infinity, 18)).toEqual({
    kind: 'never',
    detail: 'c1 was not served within 300 ms after all faults had healed',
  });
});
