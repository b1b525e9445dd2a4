// Gives each selectable timeline item a name, such as `op=3`, `msg=17`, `fault=0`, `period=2` or
// `event=5`. Links, keyboard navigation and the details panel identify items by these names.

import { formatMs } from '../../base/numbers.ts';
import { formatSlotRanges } from './slots-text.ts';
import type {
  EventView,
  FaultView,
  DeliveryOutcome,
  MessageView,
  OperationView,
  PeriodView,
  RunView,
} from './run-view.ts';

export type ItemContent =
  | { readonly kind: 'op'; readonly value: OperationView }
  | { readonly kind: 'msg'; readonly value: MessageView }
  | { readonly kind: 'fault'; readonly value: FaultView }
  | { readonly kind: 'period'; readonly value: PeriodView }
  | { readonly kind: 'event'; readonly value: EventView };

export interface Item {
  readonly name: string;
  /** The ID of the lane that contains the item, or `faults` for a fault. */
  readonly lane: string;
  readonly fromMs: number;
  readonly toMs: number;
  readonly content: ItemContent;
}

export function itemOf(view: RunView, content: ItemContent): Item {
  const name = `${content.kind}=${String(content.value.id)}`;
  switch (content.kind) {
    case 'op': {
      const { lane, callMs, returnMs } = content.value;
      return { name, lane, fromMs: callMs, toMs: returnMs ?? view.endMs, content };
    }
    case 'msg': {
      const { from, sentMs, legs } = content.value;
      return { name, lane: from, fromMs: sentMs, toMs: legs.at(-1)?.atMs ?? sentMs, content };
    }
    case 'fault': {
      const { fromMs, toMs } = content.value;
      return { name, lane: 'faults', fromMs, toMs, content };
    }
    case 'period': {
      const { lane, fromMs, toMs } = content.value;
      return { name, lane, fromMs, toMs, content };
    }
    case 'event': {
      const { lane, atMs } = content.value;
      return { name, lane, fromMs: atMs, toMs: atMs, content };
    }
  }
}

/** Indexes all items of a run by name. */
export function itemsOf(view: RunView): Map<string, Item> {
  const all: ItemContent[] = [
    ...view.operations.map((value) => ({ kind: 'op', value }) as const),
    ...view.faults.map((value) => ({ kind: 'fault', value }) as const),
    ...view.periods.map((value) => ({ kind: 'period', value }) as const),
    ...view.events.map((value) => ({ kind: 'event', value }) as const),
    ...view.messages.map((value) => ({ kind: 'msg', value }) as const),
  ];
  return new Map(all.map((content) => itemOf(view, content)).map((item) => [item.name, item]));
}

/**
 * Groups items into rows for arrow-key navigation. Each lane has one row for its own items and
 * another for the messages that it sent.
 */
export function buildNavigationRows(
  view: RunView,
  items: ReadonlyMap<string, Item>,
  isShown: (message: MessageView) => boolean,
): Item[][] {
  const rows = new Map<string, Item[]>([['faults', []]]);
  for (const { id } of view.lanes) rows.set(id, []).set(`${id} sent`, []);
  for (const item of items.values()) {
    const { content, lane } = item;
    if (content.kind === 'msg' && !isShown(content.value)) continue;
    if (content.kind === 'fault' && !content.value.begun) continue;
    rows.get(content.kind === 'msg' ? `${lane} sent` : lane)?.push(item);
  }
  const nonEmptyRows = [...rows.values()].filter((row) => row.length > 0);
  for (const row of nonEmptyRows) row.sort((left, right) => left.fromMs - right.fromMs);
  return nonEmptyRows;
}

interface Details {
  readonly title: string;
  readonly rows: readonly (readonly [string, string])[];
  /** Multi-line text shown below the rows, or null. */
  readonly body: string | null;
}

const formatInterval = (fromMs: number, toMs: number): string =>
  `${formatMs(fromMs)} – ${formatMs(toMs)} (${formatMs(toMs - fromMs)})`;

const DELIVERY_LABELS: Readonly<Record<DeliveryOutcome, string>> = {
  delivered: 'delivered',
  partition: 'lost to a partition',
  crash: 'lost: the receiver was down, or had restarted',
  unreadable: 'lost: written in a format that the receiver cannot read',
  untaken: 'not consumed: the receiver had moved on or stopped',
  'under-way': 'still in flight when the run ended',
};

const LOSS_LABELS: Readonly<Record<MessageView['because'], string>> = {
  sent: 'lost',
  noise: 'lost to random packet loss',
  fault: 'lost to a fault on the link',
  override: 'dropped by a scenario override',
  down: 'lost: the receiver was down',
};

const CAUSES: Readonly<Record<MessageView['because'], string | null>> = {
  sent: null,
  noise: 'random network noise',
  fault: 'a fault on the link',
  override: 'a scenario override',
  down: null,
};

/** Describes whether and when a message was delivered, delayed, duplicated or lost. */
export function describeDelivery(message: MessageView): string {
  if (message.legs.length === 0) return LOSS_LABELS[message.because];
  const delayNote = message.delayMs > 0 ? `, delayed by ${formatMs(message.delayMs)}` : '';
  return message.legs
    .map(
      ({ atMs, fate }, index) =>
        `${DELIVERY_LABELS[fate]} at ${formatMs(atMs)}${index === 0 ? delayNote : ''}`,
    )
    .join('; duplicate ');
}

function operationDetails(operation: OperationView): Details {
  const { callMs, returnMs, endedMs, outcome } = operation;
  const rows: (readonly [string, string])[] = [
    ['Client', operation.lane],
    ['Outcome', outcome],
    ['Result', operation.result],
    ['Called', formatMs(callMs)],
    [
      'Returned',
      returnMs === null ? 'never' : `${formatMs(returnMs)}, after ${formatMs(returnMs - callMs)}`,
    ],
  ];
  if (returnMs === null && endedMs !== null) rows.push(['Client gave up', formatMs(endedMs)]);
  if (operation.inConflict)
    rows.push(['In conflict', 'yes: the flagged operations have no valid order']);
  if (operation.order !== null) {
    rows.push(['Took effect', `at position ${String(operation.order)} of the linearization`]);
  }
  if (operation.begins !== '') rows.push(['Linearization', operation.begins]);
  return { title: `op ${String(operation.id)}: ${operation.text}`, rows, body: null };
}

function messageDetails(message: MessageView): Details {
  const rows: (readonly [string, string])[] = [
    ['From → to', `${message.from} → ${message.to}`],
    ['Sent', formatMs(message.sentMs)],
    ['Delivery', describeDelivery(message)],
  ];
  const cause = CAUSES[message.because];
  if (cause !== null) rows.push(['Cause', cause]);
  if (message.regards.length > 0) {
    rows.push(['Requests', [...new Set(message.regards)].slice(0, 8).join(', ')]);
  }
  if (message.slots.length > 0) {
    rows.push(['Slots', formatSlotRanges(message.slots).replaceAll(' ', ', ')]);
  }
  rows.push(['Message ID', String(message.id)]);
  return { title: `${message.kind} ${message.about}`, rows, body: message.content };
}

/** Returns the contents of the details panel for an item. */
export function detailsOf({ content, lane }: Item): Details {
  switch (content.kind) {
    case 'op':
      return operationDetails(content.value);
    case 'msg':
      return messageDetails(content.value);
    case 'fault': {
      const { sentence, fromMs, toMs, id } = content.value;
      const title = `fault ${String(id)}: ${content.value.kind}`;
      return { title, rows: [['Active', formatInterval(fromMs, toMs)]], body: sentence };
    }
    case 'period': {
      const { label, fromMs, toMs } = content.value;
      return {
        title: `${lane} ${label}`,
        rows: [['Active', formatInterval(fromMs, toMs)]],
        body: null,
      };
    }
    case 'event': {
      const { label, atMs, sentence } = content.value;
      return { title: `${lane}: ${label}`, rows: [['At', formatMs(atMs)]], body: sentence };
    }
  }
}

/**
 * Returns the requests related to an item. Their messages are highlighted while the item is
 * selected.
 */
export function requestsOf({ content }: Item): ReadonlySet<string> | null {
  if (content.kind === 'op') return new Set([content.value.request]);
  if (content.kind === 'msg' && content.value.regards.length > 0)
    return new Set(content.value.regards);
  return null;
}

/**
 * Returns the time range that covers all conflicting operations and violation events, or null if
 * there are none.
 */
export function failureTimeRange(
  view: RunView,
): { readonly fromMs: number; readonly toMs: number } | null {
  const spans = view.operations
    .filter(({ inConflict }) => inConflict)
    .map(({ callMs, returnMs }) => ({ fromMs: callMs, toMs: returnMs ?? view.endMs }));
  for (const { kind, atMs } of view.events) {
    if (kind === 'broken') spans.push({ fromMs: Math.max(0, atMs - 40), toMs: atMs + 5 });
  }
  if (spans.length === 0) return null;
  return spans.reduce((range, interval) => ({
    fromMs: Math.min(range.fromMs, interval.fromMs),
    toMs: Math.max(range.toMs, interval.toMs),
  }));
}
