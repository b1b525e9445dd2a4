// Schemas for the targets, triggers and timing of faults, and checks that every replica a fault
// refers to exists.

import * as z from 'zod';
import { NODES_MAX } from '../scenario/cluster-size.ts';
import type { RejectField } from '../scenario/schema-parts.ts';
import { ms, replica, boundedInt } from '../scenario/schema-parts.ts';
import type { Target, Trigger } from './fault.ts';

export const targetSchema = z
  .union(
    [
      replica('Zero-based replica index.'),
      z.literal(['leader', 'old-leader', 'follower', 'event']),
    ],
    {
      error: `a replica index from 0 to ${String(NODES_MAX - 1)}, leader, old-leader, follower, or event`,
    },
  )
  .meta({
    id: 'target',
    description:
      'A zero-based replica index, the leader at the time the fault starts, or the previous leader. For servers, also a follower, or the node of the event in `after`.',
  });

const nth = boundedInt(
  1,
  Number.MAX_SAFE_INTEGER,
  'Which occurrence of the event to wait for, starting at 1.',
);
const triggerReplica = z.exactOptional(
  replica('Count only events on this replica. Default: all replicas.'),
);
const fromMs = z.exactOptional(
  ms('Count only events from this time on, in milliseconds. Default: 0.'),
);

export const triggerSchema = z
  .discriminatedUnion('event', [
    z
      .strictObject({ event: z.literal('leads'), nth, replica: triggerReplica, fromMs })
      .describe('A replica becomes leader.'),
    z
      .strictObject({
        event: z.literal('sends'),
        message: z
          .string()
          .describe(
            'A message kind that the system defines, such as prepare, promise, accept or reply.',
          ),
        nth,
        replica: triggerReplica,
        fromMs,
      })
      .describe('A replica sends a message of the given kind.'),
    z
      .strictObject({
        event: z.literal('syncs'),
        record: z
          .string()
          .describe('A record kind that the system defines, such as promise or acceptance.'),
        nth,
        replica: triggerReplica,
        fromMs,
      })
      .describe(
        'A record of the given kind has become durable, but the replica has not been notified yet.',
      ),
    z
      .strictObject({
        event: z.literal('marks'),
        mark: z
          .string()
          .describe(
            'A coverage point that the system defines, such as pre-empted or snapshot-installed.',
          ),
        nth,
        replica: triggerReplica,
        fromMs,
      })
      .describe('A replica reaches the given coverage point.'),
    z
      .strictObject({ event: z.literal('answers'), nth, fromMs })
      .describe('A client operation completes, with any outcome.'),
    z
      .strictObject({
        event: z.literal(['starts', 'ends']),
        fault: z.string().describe('The `id` of a fault.'),
        nth: z.literal(1, { error: '1, because a fault occurs only once' }),
        fromMs,
      })
      .describe('For servers: a fault has started, or has ended and its node is ready again.'),
    z
      .strictObject({
        event: z.literal('changes'),
        field: z.string().describe("A top-level field of a node's `state`."),
        nth,
        replica: triggerReplica,
        to: z
          .exactOptional(z.unknown())
          .describe('Count a change only if this is the new value. Default: any value.'),
        fromMs,
      })
      .describe("For servers: a field of a node's `state` differs from its previous sample."),
  ])
  .meta({ id: 'trigger', description: 'An event that a fault or operation waits for.' });

/** The timing fields that all faults share. */
export const timingFields = {
  after: z
    .exactOptional(triggerSchema)
    .describe('Event that `atMs` is relative to. Default: the start of the run.'),
  // Every kind of fault has these fields. With an ID, a published schema spells each of them out only once.
  atMs: ms(
    'Start time in virtual milliseconds, relative to the trigger or else to the start of the run.',
  ).meta({ id: 'start-time' }),
  forMs: ms('Duration in virtual milliseconds.').meta({ id: 'duration' }),
};

/** Validates the replica indexes in a fault and reports those that are outside the cluster. */
export interface ReplicaValidator {
  replica(index: Target, ...path: readonly PropertyKey[]): void;
  /**
   * Checks that all members exist, are distinct and are not in `seen`. `expected` is the error text
   * for a duplicate.
   */
  once(
    members: readonly number[],
    path: readonly PropertyKey[],
    expected: string,
    seen?: Set<number>,
  ): void;
}

/**
 * Creates a validator for the fault at `basePath`. `replicas` is the cluster size, including
 * spares.
 */
export function createReplicaValidator(
  replicas: number,
  basePath: readonly PropertyKey[],
  reject: RejectField,
): ReplicaValidator {
  const validator: ReplicaValidator = {
    replica(index, ...path) {
      if (typeof index !== 'number' || index < replicas) return;
      reject(
        [...basePath, ...path],
        `a replica index less than the cluster size of ${String(replicas)}`,
      );
    },
    once(members, path, expected, seen = new Set()) {
      members.forEach((member, position) => {
        validator.replica(member, ...path, position);
        if (seen.has(member)) reject([...basePath, ...path, position], expected);
        seen.add(member);
      });
    },
  };
  return validator;
}

/**
 * Checks that the trigger's replica exists. `basePath` locates the fault or operation that has the
 * trigger.
 */
export function checkTrigger(
  after: Trigger | undefined,
  replicas: number,
  basePath: readonly PropertyKey[],
  reject: RejectField,
): void {
  if (after === undefined || !('replica' in after) || after.replica === undefined) return;
  if (after.replica < replicas) return;
  const expected = `a replica index less than the cluster size of ${String(replicas)}`;
  reject([...basePath, 'after', 'replica'], expected);
}
