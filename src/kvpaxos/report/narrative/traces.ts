// Types and helpers for reading traces. The types are derived from `TraceEntry` because the
// layering rules forbid importing them from the protocol modules.

import type { TraceEntry } from '../../../lab/run/outcome.ts';

export type ReplicaEntry = TraceEntry & { readonly kind: 'replica' };
export type Effect = ReplicaEntry['effects'][number];
export type EffectOf<Kind extends Effect['kind']> = Effect & { readonly kind: Kind };

export type PeerMessage = EffectOf<'send'>['message'];
export type MessageOf<Kind extends PeerMessage['kind']> = PeerMessage & { readonly kind: Kind };

export type Ballot = EffectOf<'lead'>['ballot'];
export type Command = EffectOf<'decide'>['command'];
/** An acceptance that a promise reports for one slot. */
export type Report = MessageOf<'promise'>['accepted'][number];

/** Formats a ballot as `round.replica`, such as `1.0`. */
export const ballotName = ({ round, replica }: Ballot): string =>
  `${String(round)}.${String(replica)}`;

/** Whether the first ballot is below the second. */
export const isBelow = (left: Ballot, right: Ballot): boolean =>
  left.round < right.round || (left.round === right.round && left.replica < right.replica);

/**
 * Compares all fields of two commands, so a retry of the same request counts as a different
 * command.
 */
export const sameCommand = (left: Command, right: Command): boolean =>
  left === right || JSON.stringify(left) === JSON.stringify(right);

/**
 * Returns the messages that a replica sends to its peers or itself in a step. A broadcast counts as
 * one message.
 */
export function sentPeerMessages({ effects }: ReplicaEntry): PeerMessage[] {
  const messages = effects.flatMap((effect) => {
    return effect.kind === 'send' || effect.kind === 'self' ? [effect.message] : [];
  });
  return [...new Set(messages)];
}
