// Builds descriptors for faults that drop, delay, duplicate or reorder messages.

import * as z from 'zod';
import type { FaultDraft } from '../generate/draft.ts';
import { perMille, replica, boundedInt } from '../scenario/schema-parts.ts';
import type { FaultDescriptor, FaultLimits, ReplicaMapping } from './descriptor.ts';
import type { Link, LinkFault } from './fault.ts';
import { remapTarget } from './replica-faults.ts';
import type { ReplicaValidator } from './schema-parts.ts';
import { targetSchema, timingFields } from './schema-parts.ts';
import { linkLabel } from './describe.ts';

const link = z.strictObject({ from: replica('Sender.'), to: replica('Receiver.') });
const fields = {
  links: z
    .exactOptional(z.array(link))
    .describe('Links to affect. Default: all links, including those of clients.'),
  message: z
    .exactOptional(z.string())
    .describe(
      'Affect only messages of this kind, such as prepare, accept or reply. The system must define the kind.',
    ),
  only: z
    .exactOptional(
      z.strictObject({
        target: targetSchema,
        direction: z
          .enum(['in', 'out'])
          .describe('Whether to affect the incoming or the outgoing messages of the target.'),
      }),
    )
    .describe('Affect only the messages to one replica, or only the messages from it.'),
  most: z
    .exactOptional(boundedInt(1, Number.MAX_SAFE_INTEGER, 'Maximum number of messages to affect.'))
    .describe('Maximum number of messages to affect. Default: no limit.'),
  perMille: perMille('Fraction of matching messages to affect, in thousandths.'),
  ...timingFields,
};

function generateLinks(draft: FaultDraft, replicas: number): { links?: Link[] } {
  if (draft.shape % 3 === 0) return {};
  const target = draft.target % replicas;
  const links: Link[] = [];
  for (let other = 0; other < replicas; other++) {
    if (other === target) continue;
    if (draft.shape % 3 === 1) links.push({ from: target, to: other });
    else links.push({ from: other, to: target });
  }
  return { links };
}

function remapLinks<F extends Omit<LinkFault, 'kind'>>(fault: F, mapping: ReplicaMapping): F {
  const { has, name } = mapping;
  const { links, only } = fault;
  const remainingLinks = links?.filter(({ from, to }) => has(from) && has(to));
  return {
    ...fault,
    ...(remainingLinks && {
      links: remainingLinks.map(({ from, to }) => ({ from: name(from), to: name(to) })),
    }),
    ...(only && { only: { ...only, target: remapTarget(only.target, mapping) } }),
  };
}

function checkLinks({ links, only }: Omit<LinkFault, 'kind'>, validator: ReplicaValidator): void {
  links?.forEach(({ from, to }, index) => {
    validator.replica(from, 'links', index, 'from');
    validator.replica(to, 'links', index, 'to');
  });
  if (only !== undefined) validator.replica(only.target, 'only', 'target');
}

/**
 * The kind-specific parts of a link fault's descriptor. Kinds that delay messages add a `maxMs`
 * field.
 */
type LinkFaultOptions<Kind extends LinkFault['kind']> = Pick<FaultDescriptor<Kind>, 'tell'> & {
  readonly endMessage: string;
  readonly extraFields?: z.ZodRawShape;
};

/** Creates the descriptor of a link fault. `description` appears in the published JSON Schema. */
export function defineLinkFault<Kind extends LinkFault['kind']>(
  kind: Kind,
  bit: number,
  description: string,
  { tell, endMessage, extraFields = {} }: LinkFaultOptions<Kind>,
): FaultDescriptor<Kind> {
  const descriptor = {
    bit,
    schema: z
      .strictObject({ kind: z.literal(kind), ...extraFields, ...fields })
      .describe(description),
    check: checkLinks,
    draw: (draft: FaultDraft, { replicas }: FaultLimits) => ({
      perMille: 100 + draft.level * 8,
      ...('maxMs' in extraFields ? { maxMs: 10 + draft.level * 2 } : {}),
      ...generateLinks(draft, replicas),
    }),
    renamed: remapLinks,
    tell,
    tellEnd: () => endMessage,
    label: linkLabel.bind(null, kind),
  };
  return descriptor as unknown as FaultDescriptor<Kind>;
}
