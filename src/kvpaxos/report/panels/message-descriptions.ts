// Describes the content of protocol messages for reports, both in full and as short arrow labels.

import { unreachable } from '../../../base/assert.ts';
import { describeChange, describeConfiguration } from '../narrative/cluster-descriptions.ts';
import { describeOperationResult, describeOperation } from '../narrative/descriptions.ts';
import { replicaName, requestName } from '../narrative/names.ts';
import { formatMessageSubject } from '../../protocol/message-descriptors.ts';
import type { Ballot } from '../../protocol/ballot.ts';
import { compareBallots, formatBallot } from '../../protocol/ballot.ts';
import type { Change } from '../../protocol/configuration.ts';
import type {
  ClientMessage,
  ClientReply,
  Message,
  PeerMessage,
  ReadMode,
  AcceptanceReport,
} from '../../protocol/message.ts';
import type { Command } from '../../protocol/command.ts';
import type { SlotRange } from '../../../report/view/run-view.ts';
import {
  FULL_TEXT_MAX,
  LABEL_TEXT_MAX,
  showKey,
  showValue,
  escapeInvisible,
} from '../../../report/view/format.ts';
import { showCommand, showOperation, showBareResult } from './format.ts';
import type { StoreOperation } from '../../kv/stream-operations.ts';

export const formatSlot = (number: number): string => `#${String(number)}`;
const ballotName = (ballot: Ballot): string => `ballot ${formatBallot(ballot)}`;

function formatItemLines(items: readonly string[], emptyText: string): string {
  const shown = items.slice(0, 12).join('\n');
  if (items.length === 0) return emptyText;
  return items.length > 12 ? `${shown}\n… and ${String(items.length - 12)} more` : shown;
}

type MessageOf<Kind extends Message['kind']> = Message & { readonly kind: Kind };

function showReport({ slot: at, ballot, command }: AcceptanceReport): string {
  const commandText = command === null ? 'a command lost from disk' : showCommand(command);
  return `${formatSlot(at)} in ${ballotName(ballot)}: ${commandText}`;
}

function showPrepare({ ballot, configuration, fromSlot, revokes }: MessageOf<'prepare'>): string {
  const within = configuration === 0 ? '' : `, in configuration ${String(configuration)}`;
  const request = `Requests a promise for ${ballotName(ballot)}, starting at slot ${formatSlot(fromSlot)}${within}`;
  if (revokes === null) return request;
  return `${request}\nThe leader of ${ballotName(revokes)} has released its lease for this ballot`;
}

/**
 * Describes a rejection. The message does not distinguish a lease from a newer configuration as the
 * reason, so both are mentioned.
 */
function showNack({ ballot, promised, state }: MessageOf<'nack'>): string {
  if (state !== undefined)
    return `Reports the digest of its state before slot ${String(state.slot)}`;
  const rejection = `Rejected ${ballotName(ballot)}`;
  if (compareBallots(promised, ballot) > 0) {
    return `${rejection}: already promised the higher ballot ${formatBallot(promised)}`;
  }
  return `${rejection}: a lease or a newer configuration forbids it; the promised ballot is ${formatBallot(promised)}`;
}

function showPromise({ ballot, fromSlot, accepted }: MessageOf<'promise'>): string {
  const head = `Promised ${ballotName(ballot)}, starting at ${formatSlot(fromSlot)}. Accepted so far:`;
  return `${head}\n${formatItemLines(accepted.map(showReport), 'nothing')}`;
}

function showAccept({ ballot, entries, decidedUpTo }: MessageOf<'accept'>): string {
  const proposed = entries.map(
    ({ slot: at, command }) => `${formatSlot(at)} := ${showCommand(command)}`,
  );
  const head = `Accept in ${ballotName(ballot)}:\n${formatItemLines(proposed, 'nothing')}`;
  return `${head}\nDecided below ${formatSlot(decidedUpTo)}`;
}

function showDecided({ fromSlot, commands, decidedUpTo }: MessageOf<'decided'>): string {
  const decided = commands.map(
    (command, index) => `${formatSlot(fromSlot + index)} = ${showCommand(command)}`,
  );
  return `Decided:\n${formatItemLines(decided, 'nothing')}\nDecided below ${formatSlot(decidedUpTo)}`;
}

function showSnapshot({ header, index, chunk }: MessageOf<'snapshot'>): string {
  const part = `chunk ${String(index + 1)} of ${String(header.chunks)}`;
  const head = `Snapshot of the slots below ${formatSlot(header.slot)}, ${part}`;
  const entries = chunk.entries.map(
    ([key, value]) => `${showKey(key, FULL_TEXT_MAX)} is ${showValue(value, FULL_TEXT_MAX)}`,
  );
  const sessions = `${String(chunk.sessions.length)} sessions`;
  const configurationText = describeConfiguration(header.configuration);
  return `${head}\n${formatItemLines(entries, 'no entries')}\n${sessions}; ${configurationText}`;
}

type PeerFormatters = {
  readonly [Kind in PeerMessage['kind']]?: (message: MessageOf<Kind>) => string;
};

const PEER_FORMATTERS: PeerFormatters = {
  canvass: (message) => `Requests a pre-vote for ${ballotName(message.ballot)}`,
  support: (message) =>
    `Grants a pre-vote for ${ballotName(message.ballot)}: the sender has no active leader`,
  prepare: showPrepare,
  promise: showPromise,
  accept: showAccept,
  accepted: (message) =>
    `Accepted in ${ballotName(message.ballot)}: ${formatItemLines(message.slots.map(formatSlot), 'nothing')}`,
  nack: showNack,
  heartbeat: (message) =>
    `Heartbeat round ${String(message.round)} of ${ballotName(message.ballot)}; decided below ${formatSlot(message.decidedUpTo)}`,
  heard: (message) =>
    `Acknowledges heartbeat round ${String(message.round)} of ${ballotName(message.ballot)}; decided locally below ${formatSlot(message.decidedUpTo)}`,
  'catch-up': (message) =>
    `Requests the decided commands starting at ${formatSlot(message.fromSlot)}`,
  decided: showDecided,
  snapshot: showSnapshot,
  'snapshot-next': (message) =>
    `Requests chunk ${String(message.index + 1)} of the snapshot below ${formatSlot(message.slot)}`,
  join: (message) =>
    `Joins as a non-voting member in generation ${String(message.life)}; executed below ${formatSlot(message.fromSlot)}`,
  'read-index': (message) => `Requests a read index (request ${String(message.id)})`,
  'read-at': (message) =>
    `The read index is ${formatSlot(message.slot)} (request ${String(message.id)})`,
  transfer: (message) =>
    `The leader of ${ballotName(message.ballot)} transfers leadership to the receiver`,
};

/**
 * Describes a message between replicas. Falls back to its kind and subject if there is no
 * formatter.
 */
function showPeer(message: PeerMessage): string {
  const formatter = PEER_FORMATTERS[message.kind] as ((message: PeerMessage) => string) | undefined;
  return formatter?.(message) ?? `${message.kind} ${formatMessageSubject(message)}`;
}

const READ_MODES: Readonly<Record<ReadMode, string>> = {
  leader: 'the latest value, from the leader',
  here: 'the latest value, from the contacted replica',
  stale: 'a possibly stale value, from the contacted replica',
};

function showChange(change: Change): string {
  if (change.kind === 'transfer') return `that ${replicaName(change.to)} become the leader`;
  return describeChange(change);
}

type ClientTraffic = ClientMessage | ClientReply;

function showClient(message: ClientTraffic, operation: StoreOperation | undefined): string {
  const request = `request ${String(message.request)}`;
  switch (message.kind) {
    case 'register':
      return 'Requests a new session';
    case 'registered':
      return `Registered session ${formatSlot(message.session)} (the ID is the slot of the registration)`;
    case 'request': {
      const sequenceText = `sequence number ${String(message.sequence)} in session ${formatSlot(message.session)}`;
      const operationText = showOperation(message.operation, FULL_TEXT_MAX);
      return `Request ${String(message.request)}: ${operationText}\n${sequenceText}; responses acknowledged up to ${String(message.acknowledged)}`;
    }
    case 'read':
      return `Request ${String(message.request)}: get(${showKey(message.key, FULL_TEXT_MAX)}), ${READ_MODES[message.mode]}`;
    case 'change':
      return `An operator requests ${showChange(message.change)}`;
    case 'reply': {
      const { result } = message;
      if (operation !== undefined)
        return `Response to ${request}: ${describeOperationResult(operation, result)}`;
      const value = showBareResult(result, FULL_TEXT_MAX);
      return `Response to ${request}: ${result === null ? 'done, or absent' : value}`;
    }
    case 'redirect': {
      const { leader } = message;
      const hint = leader === null ? 'the leader is unknown' : `try ${replicaName(leader)}`;
      return `Cannot serve ${request}: not the leader; ${hint}`;
    }
    case 'busy':
      return `Too busy for ${request}: retry later`;
    case 'refused':
      return `Permanently rejected ${request}: ${escapeInvisible(message.reason)}`;
    case 'expired':
      return `The session of ${request} has expired`;
    case 'changed':
      return `Change applied or in progress for ${request}`;
    case 'unchanged':
      return `Change not applied for ${request}: ${escapeInvisible(message.reason)}`;
  }
  return unreachable(message);
}

/**
 * Describes a message in full. `operation` is the client operation that the message belongs to, if
 * known.
 */
export function showMessage(message: Message, operation?: StoreOperation): string {
  const text = 'client' in message ? showClient(message, operation) : showPeer(message);
  return text.charAt(0).toUpperCase() + text.slice(1);
}

/**
 * Returns a short label for a command: the operation of a client request, otherwise the kind of
 * command.
 */
function commandLabel(command: Command): string {
  switch (command.kind) {
    case 'request':
      return describeOperation(command.operation);
    case 'register':
      return 'session';
    case 'noop':
      return 'no-op';
    case 'configure':
      return `configuration ${String(command.configuration.number)}`;
  }
  return unreachable(command);
}

/** The focus of a diagram, which determines the details shown in its arrow labels. */
export interface ArrowContext {
  /** Names of the requests that the diagram focuses on. */
  readonly requests: ReadonlySet<string>;
  /** The slots that the diagram focuses on. */
  readonly slots: readonly SlotRange[];
  /**
   * True if the diagram contains messages from several ballots. Labels then include the slot and
   * ballot.
   */
  readonly hasMultipleBallots: boolean;
}

/** A command and its position in the log. */
interface LogEntry {
  readonly slot: number;
  readonly command: Command;
}

/** The maximum number of commands listed in an arrow label. */
const LABEL_COMMANDS_MAX = 2;

/**
 * Lists commands for an arrow label. Prefers commands that the diagram focuses on, then client
 * requests and configuration changes, then any command.
 */
function formatEntries(
  entries: readonly LogEntry[],
  { requests, slots, hasMultipleBallots }: ArrowContext,
): string {
  const inSlots = entries.filter((entry) => {
    return slots.some(([from, to]) => entry.slot >= from && entry.slot <= to);
  });
  const inRequests = entries.filter(({ command }) => {
    return command.kind === 'request' && requests.has(requestName(command.client, command.request));
  });
  const changes = entries.filter(({ command }) => {
    return command.kind === 'request' || command.kind === 'configure';
  });
  const relevant = [inSlots, inRequests, changes, entries].find((list) => list.length > 0) ?? [];
  const labels = relevant.slice(0, LABEL_COMMANDS_MAX).map(({ slot: at, command }) => {
    return hasMultipleBallots
      ? `${formatSlot(at)} ${commandLabel(command)}`
      : commandLabel(command);
  });
  const more = entries.length - labels.length;
  return labels.join(', ') + (more > 0 ? ` and ${String(more)} more` : '');
}

/** Returns a short label for a message's arrow in a diagram. */
export function showArrow(
  message: Message,
  context: ArrowContext,
  operation?: StoreOperation,
): string {
  const { kind } = message;
  if (kind === 'request') return describeOperation(message.operation);
  if (kind === 'read') return `get ${showKey(message.key, LABEL_TEXT_MAX)}`;
  if (kind === 'reply')
    return operation === undefined ? kind : describeOperationResult(operation, message.result);
  if (kind === 'accept') {
    const ballot = context.hasMultipleBallots ? ` ${formatBallot(message.ballot)}` : '';
    return `${kind}${ballot} ${formatEntries(message.entries, context)}`.trim();
  }
  if (kind === 'decided') {
    const { commands, fromSlot } = message;
    const entries = commands.map((command, index) => ({ slot: fromSlot + index, command }));
    return `${kind} ${formatEntries(entries, context)}`.trim();
  }
  if (kind === 'nack' && message.state !== undefined) return 'digest';
  const showsBallot = kind === 'prepare' || kind === 'promise' || kind === 'nack';
  return showsBallot ? `${kind} ${formatBallot(message.ballot)}` : kind;
}
