// Describes the responses to an operator's membership changes and leadership transfers. The
// operator retries continually, so repeated responses are omitted.

import type { TraceEntry } from '../../../lab/run/outcome.ts';
import type { FaultNarrator } from './faults.ts';
import { replicaName } from './names.ts';

type ReplicaEntry = TraceEntry & { readonly kind: 'replica' };

/**
 * Describes the response that a step sends to the operator. Returns null if there is no response or
 * it repeats the previous response.
 */
export function narrateOperatorResponse(
  narrator: FaultNarrator,
  entry: ReplicaEntry,
): string | null {
  const { input, effects, replica } = entry;
  const isChangeRequest = input.kind === 'client' && input.message.kind === 'change';
  const name = replicaName(replica);
  for (const effect of effects) {
    // The response to a membership change is sent in a later step, once the change has been
    // executed.
    if (effect.kind !== 'reply' || !(isChangeRequest || effect.message.kind === 'changed'))
      continue;
    const { message } = effect;
    const fault = message.request;
    switch (message.kind) {
      case 'changed':
        narrator.settledChanges.add(fault);
        return isChangeRequest
          ? `${name} accepts the operator’s request`
          : `${name} has completed the operator’s request`;
      case 'refused':
        narrator.settledChanges.add(fault);
        return `${name} rejects the operator’s request: ${message.reason}`;
      case 'unchanged': {
        if (narrator.deferralReasons.get(fault) === message.reason) return null;
        narrator.deferralReasons.set(fault, message.reason);
        return `${name} defers the operator’s request: ${message.reason}`;
      }
      case 'registered':
      case 'reply':
      case 'redirect':
      case 'busy':
      case 'expired':
    }
  }
  return null;
}
