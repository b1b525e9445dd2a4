// Describes on what grounds a leader answered a read.

import { replicaName, requestName } from './names.ts';
import type { Ballot, ReplicaEntry } from './traces.ts';
import { ballotName, isBelow, sentPeerMessages } from './traces.ts';

interface Term {
  readonly ballot: Ballot;
  /** The time at which each round of heartbeats was sent. */
  readonly sentAtMs: Map<number, number>;
  /** The latest heartbeat round that each voter acknowledged. */
  readonly ackedRounds: Map<number, number>;
}

/** The current term of each leader, keyed by replica ID. */
export type Terms = Map<number, Term>;

function trackTerm(terms: Terms, entry: ReplicaEntry): Term | undefined {
  const { replica, input, effects, atMs } = entry;
  if (input.kind === 'start') terms.delete(replica);
  for (const effect of effects) {
    if (effect.kind === 'follow') terms.delete(replica);
    if (effect.kind === 'lead')
      terms.set(replica, { ballot: effect.ballot, sentAtMs: new Map(), ackedRounds: new Map() });
  }
  const term = terms.get(replica);
  if (term === undefined) return undefined;
  for (const message of sentPeerMessages(entry))
    if (message.kind === 'heartbeat') term.sentAtMs.set(message.round, atMs);
  if (input.kind !== 'message') return term;
  const { from, message } = input;
  if (message.kind === 'heard' && ballotName(message.ballot) === ballotName(term.ballot))
    term.ackedRounds.set(from, Math.max(term.ackedRounds.get(from) ?? 0, message.round));
  return term;
}

function describeLatestAcks({ ackedRounds, sentAtMs }: Term): string {
  const all = [...ackedRounds].sort(([left], [right]) => left - right);
  if (all.length === 0) return 'no follower has acknowledged a heartbeat';
  const names = all.map(([replica, round], index) => {
    const phrase = index === 0 ? 'last acknowledged the heartbeat from' : 'the one from';
    return `${replicaName(replica)} ${phrase} ${String(sentAtMs.get(round) ?? 0)} ms`;
  });
  return names.join(', ');
}

function describeGrounds(term: Term, { effects }: ReplicaEntry): string | null {
  const marks = effects.flatMap((effect) => (effect.kind === 'mark' ? [effect.mark] : []));
  if (marks.includes('read-by-lease')) return `relies on its lease: ${describeLatestAcks(term)}`;
  if (marks.includes('read-confirmed'))
    return `treats the read as confirmed: ${describeLatestAcks(term)}`;
  const usesLog = effects.some(({ kind }) => kind === 'apply');
  return usesLog ? null : 'does not confirm that it is still the leader';
}

/**
 * Records a step. If the replica is a leader whose ballot is no longer the highest, returns a
 * description for each of its replies, by request name. It applies only if the request is a read.
 */
export function describeReads(
  terms: Terms,
  entry: ReplicaEntry,
  highestBallot: Ballot | null,
): [request: string, text: string][] {
  const term = trackTerm(terms, entry);
  if (term === undefined || !isBelow(term.ballot, highestBallot ?? term.ballot)) return [];
  return entry.effects.flatMap((effect): [string, string][] => {
    if (effect.kind !== 'reply' || effect.message.kind !== 'reply') return [];
    const grounds = describeGrounds(term, entry);
    const name = requestName(effect.message.client, effect.message.request);
    return grounds === null ? [] : [[name, `${replicaName(entry.replica)} ${grounds}`]];
  });
}
