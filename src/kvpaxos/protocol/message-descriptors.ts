// Describes each kind of message: the fields that distinguish messages of that kind, and the
// responses that it can trigger.

import { mixInt } from '../../base/hash.ts';
import type { Ballot } from './ballot.ts';
import { formatBallot } from './ballot.ts';
import type { Message, PeerMessage } from './message.ts';

/**
 * The sets of fields that identify a message. A heartbeat's round is excluded, so that dropping one
 * heartbeat does not change the identity of later ones.
 */
interface Subjects {
  readonly ballot: { readonly ballot: Ballot };
  readonly proposals: { readonly ballot: Ballot; readonly entries: readonly { slot: number }[] };
  readonly slots: { readonly ballot: Ballot; readonly slots: readonly number[] };
  readonly log: { readonly fromSlot: number };
  readonly snapshot: { readonly header: { readonly slot: number }; readonly index: number };
  readonly part: { readonly slot: number; readonly index: number };
  readonly question: { readonly id: number };
  readonly request: { readonly client: number; readonly request: number };
}

/** The possible recipients of a response. */
type Recipients = 'sender' | 'anyone';

export type PossibleResponse = readonly [PeerMessage['kind'], Recipients];

interface MessageDescriptor<M extends Message> {
  /**
   * A number for this message kind, which the simulator hashes into random decisions such as
   * whether to drop the message. Changing the number would change how saved scenarios run.
   */
  readonly code: number;
  readonly subject: {
    [Subject in keyof Subjects]: M extends Subjects[Subject] ? Subject : never;
  }[keyof Subjects];
  /**
   * The messages that the receiver may send in response, assuming that the cluster is never
   * reconfigured.
   */
  readonly responses?: readonly PossibleResponse[];
}

const CATCH_UP_REQUESTS = [
  ['catch-up', 'sender'],
  ['snapshot-next', 'sender'],
] as const;
const CATCH_UP_RESPONSES = [
  ['decided', 'sender'],
  ['snapshot', 'sender'],
] as const;
const READ_RESPONSES = [
  ['read-at', 'anyone'],
  ['heartbeat', 'anyone'],
] as const;

export const MESSAGES: {
  readonly [Kind in Message['kind']]: MessageDescriptor<Extract<Message, { readonly kind: Kind }>>;
} = {
  canvass: { code: 12, subject: 'ballot' },
  support: { code: 13, subject: 'ballot' },
  prepare: {
    code: 1,
    subject: 'ballot',
    responses: [['promise', 'sender'], ['nack', 'sender'], ...CATCH_UP_RESPONSES],
  },
  promise: {
    code: 2,
    subject: 'ballot',
    responses: [
      ['accept', 'anyone'],
      ['heartbeat', 'anyone'],
    ],
  },
  accept: {
    code: 3,
    subject: 'proposals',
    responses: [['accepted', 'sender'], ['nack', 'sender'], ...CATCH_UP_REQUESTS],
  },
  accepted: { code: 4, subject: 'slots', responses: READ_RESPONSES },
  nack: { code: 5, subject: 'ballot' },
  heartbeat: {
    code: 6,
    subject: 'ballot',
    responses: [['heard', 'sender'], ['nack', 'sender'], ...CATCH_UP_REQUESTS],
  },
  heard: { code: 14, subject: 'ballot', responses: READ_RESPONSES },
  'catch-up': { code: 7, subject: 'log', responses: CATCH_UP_RESPONSES },
  decided: { code: 8, subject: 'log', responses: CATCH_UP_REQUESTS },
  snapshot: { code: 15, subject: 'snapshot', responses: CATCH_UP_REQUESTS },
  'snapshot-next': { code: 16, subject: 'part', responses: [['snapshot', 'sender']] },
  join: { code: 17, subject: 'log', responses: CATCH_UP_RESPONSES },
  'read-index': { code: 18, subject: 'question', responses: READ_RESPONSES },
  'read-at': { code: 19, subject: 'question' },
  transfer: { code: 20, subject: 'ballot', responses: [['prepare', 'anyone']] },
  register: { code: 21, subject: 'request' },
  request: { code: 9, subject: 'request' },
  read: { code: 22, subject: 'request' },
  change: { code: 23, subject: 'request' },
  registered: { code: 24, subject: 'request' },
  reply: { code: 10, subject: 'request' },
  redirect: { code: 11, subject: 'request' },
  busy: { code: 25, subject: 'request' },
  refused: { code: 26, subject: 'request' },
  expired: { code: 27, subject: 'request' },
  changed: { code: 28, subject: 'request' },
  unchanged: { code: 29, subject: 'request' },
};

/**
 * Formats the identifying fields of a message as they appear in traces, narratives and overrides.
 */
export function formatMessageSubject(message: Message): string {
  const formatBallotSlot = (ballot: Ballot, slot: number | undefined): string =>
    formatBallot(ballot) + (slot === undefined ? '' : ` #${String(slot)}`);
  switch (MESSAGES[message.kind].subject) {
    case 'ballot':
      return formatBallot((message as Subjects['ballot']).ballot);
    case 'proposals': {
      const { ballot, entries } = message as Subjects['proposals'];
      return formatBallotSlot(ballot, entries[0]?.slot);
    }
    case 'slots': {
      const { ballot, slots } = message as Subjects['slots'];
      return formatBallotSlot(ballot, slots[0]);
    }
    case 'log':
      return `from #${String((message as Subjects['log']).fromSlot)}`;
    case 'snapshot': {
      const { header, index } = message as Subjects['snapshot'];
      return `up to #${String(header.slot)}/${String(index)}`;
    }
    case 'part': {
      const { slot, index } = message as Subjects['part'];
      return `up to #${String(slot)}/${String(index)}`;
    }
    case 'question':
      return String((message as Subjects['question']).id);
    case 'request': {
      const { client, request } = message as Subjects['request'];
      return `c${String(client)}/${String(request)}`;
    }
  }
}

const mixBallot = (hash: number, { round, replica }: Ballot): number =>
  mixInt(mixInt(hash, round), replica);

/** Mixes the kind and the identifying fields of a message into a hash. */
export function mixMessage(hash: number, message: Message): number {
  const { code, subject } = MESSAGES[message.kind];
  const kind = mixInt(hash, code);
  switch (subject) {
    case 'ballot':
      return mixBallot(kind, (message as Subjects['ballot']).ballot);
    case 'proposals': {
      const { ballot, entries } = message as Subjects['proposals'];
      return mixInt(mixBallot(kind, ballot), entries[0]?.slot ?? -1);
    }
    case 'slots': {
      const { ballot, slots } = message as Subjects['slots'];
      return mixInt(mixBallot(kind, ballot), slots[0] ?? -1);
    }
    case 'log':
      return mixInt(kind, (message as Subjects['log']).fromSlot);
    case 'snapshot': {
      const { header, index } = message as Subjects['snapshot'];
      return mixInt(mixInt(kind, header.slot), index);
    }
    case 'part': {
      const { slot, index } = message as Subjects['part'];
      return mixInt(mixInt(kind, slot), index);
    }
    case 'question':
      return mixInt(kind, (message as Subjects['question']).id);
    case 'request': {
      const { client, request } = message as Subjects['request'];
      return mixInt(mixInt(kind, client), request);
    }
  }
}
