// Converts the raw random numbers of a case (its draft) into faults. Out-of-range values wrap
// around, so any numbers give a valid fault.

import type { FaultDescriptors, FaultLimits } from '../faults/descriptor.ts';
import type { Fault, FaultKind } from '../faults/fault.ts';
import { FAULT_BITS } from '../faults/fault.ts';
import type { Draft, FaultDraft } from './draft.ts';
import { paceMs } from './pace.ts';
import { pick } from './pick.ts';
import type { InterpretContext } from './interpreter-types.ts';

/**
 * Returns the supported fault kinds that the swarm-testing mask enables, or all of them if it
 * enables none.
 */
function enabledKinds(
  mask: number,
  supportedKinds: readonly FaultKind[],
  descriptors: FaultDescriptors,
): readonly Fault['kind'][] {
  const kinds = Object.keys(descriptors) as Fault['kind'][];
  const known = kinds.filter((kind) => supportedKinds.includes(kind));
  const bitOf = (kind: Fault['kind']): number => (descriptors[kind]?.bit ?? 0) % FAULT_BITS;
  const enabled = known.filter((kind) => ((mask >> bitOf(kind)) & 1) === 1);
  return enabled.length > 0
    ? enabled
    : supportedKinds.flatMap((kind) => known.filter((each) => each === kind));
}

/** Estimates the duration of the workload on a fault-free network. */
function horizonMs(draft: Draft): number {
  const rounds = draft.operations.length / (2 + draft.knobs.clients);
  return 100 + Math.ceil(rounds * (20 + paceMs(draft.knobs)));
}

/** Returns the context in which a draft's faults are generated. `replicas` includes spares. */
export function faultContextOf(
  draft: Draft,
  { faults, replicas: voters }: InterpretContext,
  replicas: number,
  descriptors: FaultDescriptors,
): FaultLimits {
  const kinds = enabledKinds(draft.knobs.faultKinds, faults, descriptors);
  return {
    replicas,
    voters,
    horizonMs: horizonMs(draft),
    kinds,
    suffered: faults,
    described: descriptors,
  };
}

export const faultDurationMs = ({ length }: FaultDraft): number => 20 + length * 6;

/** Converts a fault draft into a fault. */
export function generateFault(draft: FaultDraft, context: FaultLimits): Fault {
  const kind = pick(context.kinds, draft.kind, 'partition');
  const atMs = Math.floor((draft.at * context.horizonMs) / 100);
  const kindFields = context.described[kind]?.draw(draft, context);
  return { kind, atMs, forMs: faultDurationMs(draft), ...kindFields } as Fault;
}
