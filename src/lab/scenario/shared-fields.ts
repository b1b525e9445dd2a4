// Schemas for the overrides and client options that both scenario formats accept.

import * as z from 'zod';
import type { Override } from './scenario.ts';
import { assertSameType, guaranteesSchema } from './schema.ts';
import { boundedInt, count, ms, MS_MAX, replica } from './schema-parts.ts';

const endpointSchema = (description: string): z.ZodString =>
  z
    .string()
    .regex(/^([rc]\d+|(lin|seq|lww)-kv|lin-tso)$/, {
      error: 'a replica or client, such as r0 or c0',
    })
    .describe(description);
const address = {
  from: endpointSchema('Sender: a replica (r0, r1, …) or a client process (c0, c1, …).'),
  to: endpointSchema('Receiver.'),
  message: z.string().describe('Message kind, as the system names it.'),
  about: z
    .string()
    .describe('Subject of the message as shown in the trace, such as "1.0 #3" or "c0/1".'),
  occurrence: count('Zero-based index among the matching messages on the link.'),
};

/** Schemas for the override kinds that are not specific to one system. */
const COMMON_OVERRIDES = [
  z.strictObject({ kind: z.literal('drop'), ...address }).describe('A message is lost.'),
  z
    .strictObject({ kind: z.literal('delay'), ms: ms('Extra delay in milliseconds.'), ...address })
    .describe('A message arrives later than on a fault-free network.'),
  z
    .strictObject({
      kind: z.literal('duplicate'),
      ms: ms('Milliseconds between the two deliveries.'),
      ...address,
    })
    .describe('A message arrives a second time.'),
  z
    .strictObject({
      kind: z.literal('slow-sync'),
      replica: replica('Zero-based replica index.'),
      sync: count('Zero-based index of the disk sync on this replica.'),
      ms: ms('Extra duration in milliseconds.'),
    })
    .describe('A disk sync takes longer.'),
] as const;

const overrideSchema = z
  .discriminatedUnion('kind', [
    ...COMMON_OVERRIDES,
    z
      .strictObject({
        kind: z.literal('election-jitter'),
        replica: replica('Zero-based replica index.'),
        timeout: count("Zero-based index into the replica's election timeouts."),
        ms: ms('The jitter to apply, in milliseconds.'),
      })
      .describe('Sets the jitter of one election timeout.'),
  ])
  .meta({
    id: 'override',
    description: 'A single deviation from fault-free network, disk or timer behavior.',
  });

assertSameType<z.output<typeof overrideSchema>, Override>(true);

/** Maximum total number of operations after each client's list is repeated `rounds` times. */
export const REPEATED_OPERATIONS_MAX = 100_000;

/** A host ignores the options that it does not implement. */
export const SHARED_FIELDS = {
  override: overrideSchema,
  operationFields: {
    read: z
      .exactOptional(z.literal('here'))
      .describe(
        'Makes a get a follower read: the contacted replica serves it after checking with the leader.',
      ),
    abortAfterMs: z.exactOptional(
      ms('Aborts a read or write that is still pending after this many milliseconds.'),
    ),
    abortBy: z
      .exactOptional(z.literal('close'))
      .describe('Aborts the call by closing the client, which then connects again.'),
  },
  clientFields: {
    rounds: z
      .exactOptional(
        boundedInt(
          1,
          REPEATED_OPERATIONS_MAX,
          'Number of times the client runs its list of operations.',
        ),
      )
      .describe(
        'Number of times the client runs its list of operations. Combine with pipeline for a steady load that does not wait for responses. Default: 1.',
      ),
  },
  endFields: {
    progressBy: z
      .exactOptional(z.literal('quorum'))
      .describe(
        'Heal only one quorum for the final liveness check. The other replicas keep their faults and are partitioned from that quorum.',
      ),
    guarantees: z
      .exactOptional(guaranteesSchema)
      .describe('Guarantees to check. Default: those of the system.'),
    pollMs: z.exactOptional(
      boundedInt(
        1,
        MS_MAX,
        'For servers: the interval between queries for the leader, and the longest wait of a refused client.',
      ),
    ),
    openWritesMax: z.exactOptional(
      count(
        'One-shot clients skip a write while this many of their writes are pending or indeterminate. Default: no limit.',
      ),
    ),
    zeromqThreadMs: z.exactOptional(
      ms(
        "For simulated servers: the longest delay of libzmq's I/O thread. By default, ZeroMQ's background work happens at once.",
      ),
    ),
    backgroundMs: z.exactOptional(
      ms(
        'For servers: faults keep their schedule after the clients have finished, and wait this much longer for their points.',
      ),
    ),
    quietMs: z.exactOptional(
      ms('For servers: the pause between the end of all faults and the final checks. Default: 0.'),
    ),
  },
};
