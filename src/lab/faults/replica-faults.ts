// Builds descriptors for faults that affect a single replica.

import * as z from 'zod';
import type { FaultDraft } from '../generate/draft.ts';
import type { FaultDescriptor, FaultLimits, ReplicaMapping } from './descriptor.ts';
import type { Faults, ReplicaFaultFields, Target } from './fault.ts';
import type { ReplicaValidator } from './schema-parts.ts';
import { targetSchema, timingFields } from './schema-parts.ts';

export function generateTarget(draft: FaultDraft, { replicas }: FaultLimits): Target {
  return draft.target % 2 === 0 ? 'leader' : (draft.target >> 1) % replicas;
}

export const remapTarget = (target: Target, { name }: ReplicaMapping): Target =>
  typeof target === 'number' ? name(target) : target;

/** The kind-specific parts of a replica fault's descriptor. */
type ReplicaFaultOptions<Kind extends keyof Faults> = Pick<
  FaultDescriptor<Kind>,
  'isWorseCrash' | 'state' | 'tell' | 'more' | 'tellEnd' | 'simpler'
> & { readonly fields?: z.ZodRawShape };

type ReplicaFaultKind = {
  [Kind in keyof Faults]: Faults[Kind] extends ReplicaFaultFields ? Kind : never;
}[keyof Faults];

/**
 * Creates the descriptor of a replica fault. `description` appears in the published JSON Schema.
 */
export function defineReplicaFault<Kind extends ReplicaFaultKind>(
  kind: Kind,
  bit: number,
  description: string,
  { fields, ...options }: ReplicaFaultOptions<Kind>,
): FaultDescriptor<Kind> {
  const descriptor = {
    bit,
    ...options,
    schema: z
      .strictObject({ kind: z.literal(kind), target: targetSchema, ...fields, ...timingFields })
      .describe(description),
    check: ({ target }: ReplicaFaultFields, validator: ReplicaValidator) =>
      validator.replica(target, 'target'),
    draw: (draft: FaultDraft, limits: FaultLimits) => ({ target: generateTarget(draft, limits) }),
    renamed: (fault: ReplicaFaultFields, mapping: ReplicaMapping) => ({
      ...fault,
      target: remapTarget(fault.target, mapping),
    }),
    elsewhere: (target: Target) => ({ target }),
  };
  return descriptor as unknown as FaultDescriptor<Kind>;
}
