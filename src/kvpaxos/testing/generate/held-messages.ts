// Generates a fault that holds a message of any kind, and delivers it when the cluster has moved on.

import fc from 'fast-check';
import type { Fault, Trigger } from '../../../lab/faults/fault.ts';
import type { Arbitrary } from '../../../lab/generate/draw.ts';
import { chance, composite, oneOf } from '../../../lab/generate/draw.ts';
import { STORE_VOCABULARY } from '../vocabulary.ts';
import { either } from './choices.ts';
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
const NEXT_TERM_MS = oneOf(300, 380);

const HOLD_MS_MAX = 3000;

const OTHER_MESSAGE = either(
  0.7,
  oneOf(...ROUTINE_MESSAGES),
  oneOf(...replicasSend, ...clientsSend),
);

/** Generates an event after `releaseMs` that releases a held message. */
function releaseOf(message: string, releaseMs: number): Arbitrary<Trigger> {
  const next = { nth: 1, fromMs: releaseMs };
  return oneOf('canvassed', 'quorum-lost').chain((mark) =>
    oneOf<Trigger>(
      { event: 'leads', ...next },
      { event: 'marks', mark, ...next },
      // A receiver is most likely to accept an old message just before a new one of its kind.
      { event: 'sends', message: replicasSend.includes(message) ? message : 'reply', ...next },
    ),
  );
}

/**
 * Holds one kind of message from before or during an event at `eventMs`, at least until `releaseMs`.
 * The kinds that the event causes are the most likely.
 */
export function holdMessages(
  { messages }: RareEvent,
  eventMs: number,
  releaseMs: number,
): Arbitrary<Fault> {
  return composite((draw): Fault => {
    const isOfEvent = messages.length > 0 && draw(chance(0.55));
    const message = draw(isOfEvent ? oneOf<string>(...messages) : OTHER_MESSAGE);
    const atMs = isOfEvent ? eventMs : draw(oneOf(eventMs, eventMs - 60, releaseMs - 60));
    const until = draw(chance(0.6)) ? 'end' : draw(releaseOf(message, releaseMs));
    const extraMs = until === 'end' && draw(chance(isOfEvent ? 0.2 : 0.6)) ? draw(NEXT_TERM_MS) : 0;
    const timing = { atMs, forMs: releaseMs - atMs + extraMs, until } as const;
    const limit = draw(chance(0.5)) && { most: 1 };
    return { kind: 'delay', maxMs: HOLD_MS_MAX, message, ...limit, perMille: 1000, ...timing };
  });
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
): Arbitrary<Fault> {
  const links = peers.flatMap((from) => (from === to ? [] : { from, to }));
  const copies = { kind: 'duplicate', maxMs: HOLD_MS_MAX, links, perMille: 1000, atMs: 0 } as const;
  const untilEnd = either(isLeader ? 0.8 : 0.1, NEXT_TERM_MS, fc.constant(0)).map(
    (extraMs): Fault => ({ ...copies, forMs: releaseMs + extraMs, until: 'end' }),
  );
  const untilRequest = oneOf(...REQUESTS).map((message): Fault => ({
    ...copies,
    forMs: releaseMs,
    until: { event: 'sends', message, nth: 1, replica: to, fromMs: releaseMs },
  }));
  return either(0.6, untilEnd, untilRequest);
}

/** Holds the first message of a kind from `atMs` until `releaseMs`. */
export function holdOne(message: string, atMs: number, releaseMs: number): Fault {
  const timing = { atMs, forMs: releaseMs - atMs, until: 'end' } as const;
  return { kind: 'delay', maxMs: HOLD_MS_MAX, message, most: 1, perMille: 1000, ...timing };
}
