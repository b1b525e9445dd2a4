// Filters the timeline's messages by type, link and slot. A filter is plain data, so it can be
// stored in the page URL.

import type { DeliveryOutcome, MessageView, SlotRange } from './run-view.ts';

export interface MessageFilter {
  /** The message types to hide. */
  readonly hidden: ReadonlySet<string>;
  /**
   * `from` and `to` each hold a lane ID, `CLIENTS`, `REPLICAS`, or an empty string to match any
   * endpoint.
   */
  readonly from: string;
  readonly to: string;
  /** Whether to also match messages in the opposite direction. */
  readonly both: boolean;
  /**
   * The slot range as the user typed it, such as `3`, `3-7` or `3-`. An empty string matches all
   * messages, including those without a slot.
   */
  readonly slot: string;
  /** Whether to show only lost messages. */
  readonly lost: boolean;
}

export const CLIENTS = 'clients';
export const REPLICAS = 'replicas';

/**
 * Frequent messages that are rarely informative: heartbeats, leader discovery and session setup.
 */
export const HIDDEN_BY_DEFAULT: ReadonlySet<string> = new Set([
  ...['heartbeat', 'heard'],
  ...['register', 'registered', 'redirect', 'busy'],
]);

export const EVERY_MESSAGE: MessageFilter = {
  hidden: new Set(),
  from: '',
  to: '',
  both: false,
  slot: '',
  lost: false,
};

export const DEFAULT_MESSAGE_FILTER: MessageFilter = {
  ...EVERY_MESSAGE,
  hidden: HIDDEN_BY_DEFAULT,
};

export function isDefaultFilter({ hidden, from, to, both, slot, lost }: MessageFilter): boolean {
  const isUnrestricted = from === '' && to === '' && !both && slot.trim() === '' && !lost;
  return isUnrestricted && isDefaultHiddenSet(hidden);
}

/** Returns true if `hidden` contains exactly the message types that are hidden by default. */
export const isDefaultHiddenSet = (hidden: ReadonlySet<string>): boolean =>
  hidden.size === HIDDEN_BY_DEFAULT.size &&
  [...hidden].every((kind) => HIDDEN_BY_DEFAULT.has(kind));

/** Returns true if the filter restricts nothing but the message type. */
export const isByTypeOnly = ({ from, to, slot, lost }: MessageFilter): boolean =>
  from === '' && to === '' && !lost && parseSlotFilter(slot).kind !== 'slots';

/** The result of parsing the slot filter input. */
export type SlotFilter =
  | { readonly kind: 'any' }
  | { readonly kind: 'slots'; readonly range: SlotRange }
  /** The input is invalid, and `why` is the error message to display. */
  | { readonly kind: 'nonsense'; readonly why: string };

const SLOT_RANGE_PATTERN = /^#?(\d+)(?:\s*(?:-|–|\.\.)\s*(?:#?(\d+))?)?$/;

/** Parses a single slot (`3` or `#3`), a range (`3-7`) or an open-ended range (`3-`). */
export function parseSlotFilter(input: string): SlotFilter {
  const text = input.trim();
  if (text === '') return { kind: 'any' };
  const match = SLOT_RANGE_PATTERN.exec(text);
  if (match === null) {
    return {
      kind: 'nonsense',
      why: `“${text}” is not a valid slot. Enter a number or a range, such as 3, 3-7 or 3-.`,
    };
  }
  const [, first = '', last] = match;
  const from = Number(first);
  const isOpen = last === undefined && text !== first && text !== `#${first}`;
  const to = isOpen ? Infinity : Number(last ?? first);
  if (to < from) {
    const reversed = `${String(to)}-${String(from)}`;
    return { kind: 'nonsense', why: `“${text}” ends before it begins: did you mean ${reversed}?` };
  }
  return { kind: 'slots', range: [from, to] };
}

export const slotRangesOverlap = ([from, to]: SlotRange, [first, last]: SlotRange): boolean =>
  from <= last && first <= to;

const isReplica = (endpoint: string): boolean => !/^(?:c[\d.]+|probe\d+|final-.+)$/.test(endpoint);

function matchesEndpoint(selector: string, endpoint: string): boolean {
  if (selector === '') return true;
  if (selector === CLIENTS) return !isReplica(endpoint);
  return selector === REPLICAS ? isReplica(endpoint) : selector === endpoint;
}

type Route = Pick<MessageView, 'kind' | 'from' | 'to'>;

/** Returns true if the message's type, sender and receiver match the filter. */
export function matchesRoute({ hidden, from, to, both }: MessageFilter, route: Route): boolean {
  if (hidden.has(route.kind)) return false;
  if (matchesEndpoint(from, route.from) && matchesEndpoint(to, route.to)) return true;
  return both && matchesEndpoint(from, route.to) && matchesEndpoint(to, route.from);
}

const NOT_LOST: ReadonlySet<DeliveryOutcome> = new Set(['delivered', 'untaken', 'under-way']);

/** Returns true if the message was dropped when sent, or if every copy was lost in transit. */
export const isLost = ({ legs }: Pick<MessageView, 'legs'>): boolean =>
  legs.every(({ fate }) => !NOT_LOST.has(fate));

/** Converts a filter into a predicate. An invalid slot range is ignored. */
export function createMessagePredicate(filter: MessageFilter): (message: MessageView) => boolean {
  const slotFilter = parseSlotFilter(filter.slot);
  const passes = (message: MessageView): boolean =>
    matchesRoute(filter, message) && (!filter.lost || isLost(message));
  if (slotFilter.kind !== 'slots') return passes;
  const { range } = slotFilter;
  return (message) =>
    passes(message) && message.slots.some((slots) => slotRangesOverlap(slots, range));
}
