// Generates a fault that holds a message of any kind, and delivers it when the cluster has moved on.

import type { Fault, Trigger } from '../../../lab/faults/fault.ts';
import type { Dice } from '../../../lab/generate/dice.ts';
import { STORE_VOCABULARY } from '../vocabulary.ts';
import type { RareEvent } from './rare-events.ts';

const { replicasSend = [], clientsSend = [] } = STORE_VOCABULARY;

/** The messages between replicas that any workload causes. */
const ROUTINE_MESSAGES = ['accept', 'accepted', 'heartbeat', 'heard', 'read-index', 'read-at'];

/** The messages that await a response. Those that votes and reads depend on are listed again. */
const REQUESTS = [
  ...['canvass', 'prepare', 'accept', 'heartbeat', 'catch-up', 'snapshot-next', 'read-index'],
  ...['prepare', 'accept', 'read-index', 'read-index'],
];

/** Times after a partition at which there is a new leader, and the old one has not stepped down. */
const NEXT_TERM_MS = [300, 380];

const HOLD_MS_MAX = 3000;

/**
 * Holds one kind of message from before or during an event at `eventMs`, at least until `releaseMs`.
 * The kinds that the event causes are the most likely.
 */
export function holdMessages(
  { messages }: RareEvent,
  eventMs: number,
  releaseMs: number,
  { oneOf, chance }: Dice,
): Fault {
  const isOfEvent = messages.length > 0 && chance(0.55);
  const others = chance(0.7) ? ROUTINE_MESSAGES : [...replicasSend, ...clientsSend];
  const message = oneOf(...(isOfEvent ? messages : others));
  const atMs = isOfEvent ? eventMs : oneOf(eventMs, eventMs - 60, releaseMs - 60);
  const next = { nth: 1, fromMs: releaseMs };
  const until = chance(0.6)
    ? 'end'
    : oneOf<Trigger>(
        { event: 'leads', ...next },
        { event: 'marks', mark: oneOf('canvassed', 'quorum-lost'), ...next },
        // A receiver is most likely to accept an old message just before a new one of its kind.
        { event: 'sends', message: replicasSend.includes(message) ? message : 'reply', ...next },
      );
  const extraMs = until === 'end' && chance(isOfEvent ? 0.2 : 0.6) ? oneOf(...NEXT_TERM_MS) : 0;
  const timing = { atMs, forMs: releaseMs - atMs + extraMs, until } as const;
  const limit = chance(0.5) && { most: 1 };
  return { kind: 'delay', maxMs: HOLD_MS_MAX, message, ...limit, perMille: 1000, ...timing };
}

/**
 * Holds a copy of every message from its peers to one replica, until a time after `releaseMs` at
 * which the replica awaits responses. Copies disturb no event, so one case can try all kinds.
 */
export function holdCopies(
  to: number,
  isLeader: boolean,
  peers: readonly number[],
  releaseMs: number,
  { oneOf, chance }: Dice,
): Fault {
  const links = peers.flatMap((from) => (from === to ? [] : { from, to }));
  const until: Trigger | 'end' = chance(0.6)
    ? 'end'
    : { event: 'sends', message: oneOf(...REQUESTS), nth: 1, replica: to, fromMs: releaseMs };
  const forMs =
    releaseMs + (until === 'end' && chance(isLeader ? 0.8 : 0.1) ? oneOf(...NEXT_TERM_MS) : 0);
  return { kind: 'duplicate', maxMs: HOLD_MS_MAX, links, perMille: 1000, atMs: 0, forMs, until };
}

/** Holds the first message of a kind from `atMs` until `releaseMs`. */
export function holdOne(message: string, atMs: number, releaseMs: number): Fault {
  const timing = { atMs, forMs: releaseMs - atMs, until: 'end' } as const;
  return { kind: 'delay', maxMs: HOLD_MS_MAX, message, most: 1, perMille: 1000, ...timing };
}
