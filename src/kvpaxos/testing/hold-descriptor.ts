// Adds the `until` field to the descriptors of the faults that deliver messages late.

import * as z from 'zod';
import { describeAffectedMessages, linkLabel } from '../../lab/faults/describe.ts';
import type { FaultDescriptor } from '../../lab/faults/descriptor.ts';
import { triggerSchema } from '../../lab/faults/schema-parts.ts';
import { describeTrigger } from '../../lab/narrative/descriptions.ts';
import { remapTrigger } from '../../lab/shrink/replicas.ts';
import { PEER_CODECS } from '../protocol/codec/peer-messages.ts';

const untilSchema = z
  .exactOptional(z.union([z.literal('end'), triggerSchema], { error: 'end or a trigger' }))
  .describe(
    'Hold each message or copy until this event or the end of the fault, for at most maxMs. It then arrives even across a partition or after a restart of its receiver.',
  );

/** `effect` completes the sentence "The messages are …". */
export function withHolding<Kind extends 'delay' | 'duplicate'>(
  base: FaultDescriptor<Kind>,
  effect: string,
): FaultDescriptor<Kind> {
  const schema = base.schema.extend({ until: untilSchema }).describe(base.schema.description ?? '');
  return {
    ...base,
    schema: schema as unknown as typeof base.schema,
    check(fault, validator) {
      base.check(fault, validator);
      const { until } = fault;
      if (typeof until === 'object' && 'replica' in until)
        validator.replica(until.replica, 'until', 'replica');
    },
    renamed: (fault, mapping) => ({
      ...base.renamed(fault, mapping),
      ...(typeof fault.until === 'object' && { until: remapTrigger(fault.until, mapping) }),
    }),
    simpler(fault) {
      const { until, ...plain } = fault;
      if (until === undefined) return [];
      const kinds = fault.message === undefined ? Object.keys(PEER_CODECS) : [];
      return [
        plain as typeof fault,
        ...kinds.map((message) => ({ ...fault, message })),
        { ...fault, most: 1 },
      ];
    },
    tell(fault, targetName, size) {
      const { until, maxMs } = fault;
      if (until === undefined) return base.tell(fault, targetName, size);
      const release = until === 'end' ? 'this fault ends' : describeTrigger(until);
      return `${describeAffectedMessages(fault, targetName, 'be')} ${effect} for up to ${String(maxMs)} ms, until ${release}`;
    },
    label: (fault, targetName) =>
      (fault.until === undefined ? base.label?.(fault, targetName) : undefined) ??
      linkLabel('hold', fault, targetName),
  };
}
