/**
 * Compares the lease model with a brute-force oracle that tries every order of the operations and
 * every millisecond at which each could take effect.
 */

// @module-tag sampled

import { describe, expect, it } from 'vitest';
import { checkOperations, models, verifyWitness } from '../../src/index.ts';
import type { LeaseInput, Operation } from '../../src/index.ts';
import type { MutexOutput } from '../../src/models/mutex.ts';
import { pick } from '../inputs.ts';
import type { RandomInt } from '../inputs.ts';
import { seededRandom } from '../../../test/support/seeded-random.ts';
import { runs } from '../../../test/support/runs.ts';

type LeaseOperation = Operation<LeaseInput, MutexOutput>;

interface Lease {
  readonly owner: unknown;
  readonly untilMs: number;
}

/**
 * Returns the possible lease states after an operation succeeds or fails at time `ms`. The list is
 * empty if that outcome is impossible.
 */
function step(
  lease: Lease | null,
  input: LeaseInput,
  isSuccess: boolean,
  ms: number,
): (Lease | null)[] {
  const states: (Lease | null)[] = [];
  const mayHold = lease !== null && ms <= lease.untilMs;
  const mayBeFree = lease === null || ms >= lease.untilMs;
  const isOwner = lease?.owner === input.owner;
  if (input.kind === 'acquire') {
    if (isSuccess && mayBeFree) states.push({ owner: input.owner, untilMs: ms + input.forMs });
    if (!isSuccess && mayHold) states.push(lease);
    return states;
  }
  if (isSuccess && isOwner && mayHold) {
    states.push(input.kind === 'renew' ? { owner: input.owner, untilMs: ms + input.forMs } : null);
  }
  if (!isSuccess && !(isOwner && !mayBeFree)) states.push(isOwner ? null : lease);
  return states;
}

/** Returns whether some order and timing of the operations explains their results. */
function isLegal(
  remaining: readonly LeaseOperation[],
  lease: Lease | null,
  nowMs: number,
): boolean {
  if (remaining.every((operation) => operation.return === null)) return true;
  const end = Math.min(...remaining.map((operation) => operation.return ?? Infinity));
  return remaining.some((operation) => {
    if (operation.call > end) return false;
    const others = remaining.filter((other) => other !== operation);
    const isSuccess = operation.return === null || operation.output !== false;
    const last = operation.input.answeredMs ?? LAST_MS;
    for (let ms = Math.max(nowMs, operation.input.askedMs); ms <= last; ms++) {
      if (step(lease, operation.input, isSuccess, ms).some((next) => isLegal(others, next, ms)))
        return true;
    }
    return false;
  });
}

const LAST_MS = 30;

/** Generates two to five random operations by two owners. Some results are deliberately wrong. */
function generateLeaseHistory(randomInt: RandomInt): LeaseOperation[] {
  let lease: Lease | null = null;
  let nowMs = 0;
  const operations = Array.from({ length: 2 + randomInt(4) }, (_, process): LeaseOperation => {
    nowMs += randomInt(4);
    const kind = pick(randomInt, 'acquire', 'acquire', 'acquire', 'renew', 'release');
    const askedMs = nowMs - randomInt(3);
    const isPending = randomInt(6) === 0;
    const answeredMs = isPending ? null : nowMs + randomInt(4);
    const commonFields = { owner: pick(randomInt, 'a', 'b'), askedMs, answeredMs };
    const input: LeaseInput =
      kind === 'release'
        ? { kind, ...commonFields }
        : { kind, ...commonFields, forMs: 1 + randomInt(5) };
    const [leaseAfterSuccess] = step(lease, input, true, nowMs);
    if (leaseAfterSuccess !== undefined) lease = leaseAfterSuccess;
    if (answeredMs === null) return { process, input, call: askedMs, return: null };
    const output = (leaseAfterSuccess !== undefined) !== (randomInt(6) === 0);
    return { process, input, output, call: askedMs, return: answeredMs };
  });
  return operations.toSorted((a, b) => a.call - b.call);
}

describe('the lease model', () => {
  it('agrees with a brute-force search over all orders and timings', () => {
    const randomInt = seededRandom(7);
    const count = runs(6000);
    const tally = { linearizable: 0, violation: 0 };
    for (let run = 0; run < count; run++) {
      const operations = generateLeaseHistory(randomInt);
      const result = checkOperations(models.lease, operations);
      const expected = isLegal(operations, null, -9) ? 'linearizable' : 'violation';
      expect([result.verdict, operations]).toEqual([expected, operations]);
      tally[expected]++;
      if (result.verdict !== 'linearizable') continue;
      expect(verifyWitness(models.lease, operations, result.witness)).toBeUndefined();
    }
    expect(tally.linearizable).toBeGreaterThan(count * 0.3);
    expect(tally.violation).toBeGreaterThan(count * 0.1);
  });
});
