// Describes invariant violations, replica exceptions and liveness failures in one line each.

import type { RunFailure } from '../../../lab/run/outcome.ts';
import { replicaName } from './names.ts';
import type { ChosenTwice } from './paxos-tracker.ts';

/**
 * Describes a failure. Uses details from the trace when they are more informative than the
 * invariant monitor's message.
 */
export function describeFailure(
  failure: RunFailure,
  conflict: ChosenTwice | null,
  brokenPromise: string | null,
): string {
  switch (failure.kind) {
    case 'invariant':
      if (failure.id === 'chosen-once' && conflict !== null) {
        return `slot ${String(conflict.slot)} has two commands: ${failure.id} is violated`;
      }
      if (failure.id === 'promise-kept' && brokenPromise !== null) {
        return `${replicaName(failure.replica)} ${brokenPromise}: ${failure.id} is violated`;
      }
      return `${replicaName(failure.replica)} ${failure.detail}: ${failure.id} is violated`;
    case 'crash':
      return `${replicaName(failure.replica)} throws an exception: ${failure.detail}`;
    case 'liveness':
      return failure.detail;
  }
}
