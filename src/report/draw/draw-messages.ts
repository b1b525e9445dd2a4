// Draws messages as arrows from the send time in one lane to the delivery time in another, as in a
// Lamport diagram. A lost message ends partway in a cross.

import type { DeliveryView, MessageView, RunView } from '../view/run-view.ts';
import type { FailureSubject } from '../view/failure-subject.ts';
import { involvesSubject, failureSubjectOf } from '../view/failure-subject.ts';
import type { DisplayOptions, Layout, Window } from './layout.ts';
import { BAR_PX, isInView, visibleMessages, xAt } from './layout.ts';
import { layOutViolationLabel } from './draw-replicas.ts';
import { MERGE_THRESHOLD } from './merge-operations.ts';
import type { Shape } from './shapes.ts';
import { CHARACTER_PX, group, round, shape, text } from './shapes.ts';

/**
 * If more messages than this are in view, the arrows would be unreadable, so the page shows only a
 * count.
 */
const ARROWS_MAX = 1500;
/**
 * The arrow limit for long runs. They have many lanes and long arrows, so fewer arrows can be
 * painted per animation frame.
 */
const LONG_RUN_ARROWS_MAX = 500;
/**
 * Above this many arrows, only messages relevant to the failure are labeled, and the others are
 * dimmed.
 */
const LABELED_MAX = 90;
/** Nominal travel time used to draw a message that was dropped when it was sent. */
const LOST_AFTER_MS = 5;

interface Line {
  readonly x1: number;
  readonly y1: number;
  readonly x2: number;
  readonly y2: number;
}

/**
 * The requests whose messages are highlighted while other messages are dimmed. Null disables
 * highlighting.
 */
export type FocusedRequests = ReadonlySet<string> | null;

function endpoints(layout: Layout, message: MessageView): { y1: number; y2: number } | null {
  const from = layout.lanes.get(message.from);
  const to = layout.lanes.get(message.to);
  if (from === undefined || to === undefined) return null;
  const down = to.y > from.y ? 1 : -1;
  const edge = (kind: string): number => (kind === 'replica' ? 5 : BAR_PX / 2 + 1);
  return {
    y1: from.y + down * edge(from.lane.kind),
    y2: to.y - down * edge(to.lane.kind),
  };
}

function shortenLine(line: Line, fraction: number): Line {
  const x2 = line.x1 + (line.x2 - line.x1) * fraction;
  return { ...line, x2, y2: line.y1 + (line.y2 - line.y1) * fraction };
}

function drawArrowhead({ x1, y1, x2, y2 }: Line): Shape {
  const length = Math.hypot(x2 - x1, y2 - y1) || 1;
  const dx = ((x2 - x1) / length) * 8;
  const dy = ((y2 - y1) / length) * 8;
  const left = `${round(x2 - dx - dy * 0.45)} ${round(y2 - dy + dx * 0.45)}`;
  const right = `${round(x2 - dx + dy * 0.45)} ${round(y2 - dy - dx * 0.45)}`;
  return shape('path', { d: `M${round(x2)} ${round(y2)}L${left}L${right}Z`, class: 'head' });
}

function drawCross({ x2, y2 }: Line): Shape {
  const d = `M${round(x2 - 4)} ${round(y2 - 4)}l8 8m0-8l-8 8`;
  return shape('path', { d, class: 'cross' });
}

function drawLine(line: Line, kind: string): Shape {
  const { x1, y1, x2, y2 } = line;
  return shape('line', {
    x1: round(x1),
    y1: round(y1),
    x2: round(x2),
    y2: round(y2),
    class: kind,
  });
}

/**
 * Returns the fraction of the arrow to draw for a lost message. The arrow ends near the sender if
 * the message was dropped on send, and near the receiver otherwise.
 */
function lostArrowFraction({ y1, y2 }: Line, isDroppedOnSend: boolean): number {
  const distance = Math.max(1, Math.abs(y2 - y1));
  return isDroppedOnSend ? Math.min(0.5, 30 / distance) : Math.max(0.5, 1 - 16 / distance);
}

/** Position of the delay marker, as a fraction of the arrow's length. */
const DELAY_MARKER_POSITION = 0.8;

/** Draws two short strokes across an arrow to show that the message was delayed. */
function drawDelayMarker(line: Line): Shape {
  const { x1, y1, x2, y2 } = line;
  const length = Math.hypot(x2 - x1, y2 - y1) || 1;
  const dx = (x2 - x1) / length;
  const dy = (y2 - y1) / length;
  const { x2: x, y2: y } = shortenLine(line, DELAY_MARKER_POSITION);
  const across = (along: number): string => {
    const from = `${round(x + dx * along - dy * 4)} ${round(y + dy * along + dx * 4)}`;
    return `M${from}L${round(x + dx * along + dy * 4)} ${round(y + dy * along - dx * 4)}`;
  };
  return shape('path', { d: across(-2) + across(2), class: 'late' });
}

function drawLeg(line: Line, leg: DeliveryView | null, index: number, isDelayed: boolean): Shape[] {
  const duplicateClass = index > 0 ? ' again' : '';
  const delayMarker = isDelayed && index === 0 ? [drawDelayMarker(line)] : [];
  switch (leg?.fate) {
    case 'delivered':
      return [
        drawLine(line, 'hit-line'),
        drawLine(line, `line${duplicateClass}`),
        drawArrowhead(line),
        ...delayMarker,
      ];
    case 'under-way':
      return [
        drawLine(line, 'hit-line'),
        drawLine(line, `line way${duplicateClass}`),
        ...delayMarker,
      ];
    case 'partition':
    case 'crash':
    case 'unreadable':
    case 'untaken':
    case undefined: {
      const short = shortenLine(line, lostArrowFraction(line, leg === null));
      return [drawLine(short, 'hit-line'), drawLine(short, 'line lost'), drawCross(short)];
    }
  }
}

/** Returns the label suffix for a lost, delayed or duplicated message. */
function faultSuffix(message: MessageView): string {
  if (message.because === 'sent') return '';
  if (message.legs.length === 0) return ' lost';
  const delay = message.delayMs > 0 ? ` +${String(message.delayMs)} ms` : '';
  return message.legs.length > 1 ? `${delay} ×2` : delay;
}

function linesOf(layout: Layout, window: Window, message: MessageView): Line[] {
  const ends = endpoints(layout, message);
  if (ends === null) return [];
  const x1 = xAt(layout, window, message.sentMs);
  const arrivals = message.legs.map(({ atMs }) => atMs);
  if (arrivals.length === 0) arrivals.push(message.sentMs + LOST_AFTER_MS);
  return arrivals.map((atMs) => ({ x1, x2: xAt(layout, window, atMs), ...ends }));
}

function drawMessage(
  lines: readonly Line[],
  message: MessageView,
  focus: FocusedRequests,
  isBackground: boolean,
): Shape {
  const parts = lines.flatMap((line, index) =>
    drawLeg(line, message.legs[index] ?? null, index, message.delayMs > 0),
  );
  const first = lines[0];
  if (message.because === 'override' && first !== undefined) {
    // This marker shows that the scenario explicitly targets the message. Put it near the sender,
    // because the arrow of a lost message ends early.
    const { x2, y2 } = shortenLine(
      first,
      Math.min(0.25, 12 / Math.max(1, Math.abs(first.y2 - first.y1))),
    );
    parts.push(shape('circle', { cx: round(x2), cy: round(y2), r: 5, class: 'override' }));
  }
  const isDimmed = focus !== null && !message.regards.some((request) => focus.has(request));
  const emphasisClass = isDimmed
    ? ' dim'
    : focus !== null
      ? ' focus'
      : isBackground
        ? ' aside'
        : '';
  const repeatClass = message.repeats ? ' repeats' : '';
  const fatal = message.isFatal === true ? ' fatal' : '';
  const kind = `item message ${message.kind} by-${message.because}${repeatClass}${emphasisClass}${fatal}`;
  return group({ class: kind }, parts, `msg=${String(message.id)}`);
}

interface LabelBox {
  readonly x: number;
  readonly y: number;
  readonly width: number;
}

/** Candidate label positions, as fractions of the arrow's length, in order of preference. */
const LABEL_POSITIONS = [0.36, 0.5, 0.64, 0.25, 0.78];

const overlaps = (box: LabelBox, other: LabelBox): boolean =>
  Math.abs(other.y - box.y) < 12 && box.x < other.x + other.width && other.x < box.x + box.width;

/**
 * Space reserved around a replica's lifeline: term labels go above the line and event markers
 * below.
 */
const ABOVE_PX = 20;
const BELOW_PX = 13;

function onLifeline(layout: Layout, y: number): boolean {
  for (const lane of layout.lanes.values()) {
    if (lane.lane.kind === 'replica' && y > lane.y - ABOVE_PX && y < lane.y + BELOW_PX) return true;
  }
  return y < layout.replicasTop + 4;
}

/** Returns the areas occupied by invariant violation labels, which message labels must avoid. */
function violationLabelBoxes(view: RunView, layout: Layout, window: Window): LabelBox[] {
  return view.events
    .filter(({ kind }) => kind === 'broken')
    .flatMap(({ lane, atMs, label }) =>
      layOutViolationLabel(xAt(layout, window, atMs), label, window.widthPx).map(
        ({ x, below, line }) => ({
          x,
          y: (layout.lanes.get(lane)?.y ?? 0) + below - 2,
          width: (line.length + 3) * CHARACTER_PX,
        }),
      ),
    );
}

/**
 * Places a label on a message's arrow, avoiding other labels, lifelines and operation bars. Returns
 * null if no position is free.
 */
function placeLabel(
  layout: Layout,
  widthPx: number,
  lines: readonly Line[],
  message: MessageView,
  occupied: LabelBox[],
): Shape | null {
  const line = lines[0];
  if (line === undefined || Math.abs(line.y2 - line.y1) < 24) return null;
  const content = `${message.says ?? message.kind}${faultSuffix(message)}`;
  const width = content.length * CHARACTER_PX * 0.9 + 4;
  for (const fraction of LABEL_POSITIONS) {
    const { x2, y2: y } = shortenLine(line, fraction);
    if (onLifeline(layout, y)) continue;
    // Put the label to the right of the arrow, or to the left if it would overflow the diagram.
    const x = x2 + width > widthPx && x2 - width > 0 ? x2 - width : x2;
    if (occupied.some((other) => overlaps({ x, y, width }, other))) continue;
    occupied.push({ x, y, width });
    const fatal = message.isFatal === true ? ' fatal' : '';
    return text(x + 4, y + 3, content, `message-label ${message.kind}${fatal}`);
  }
  return null;
}

interface DrawnMessages {
  readonly shapes: readonly Shape[];
  readonly labels: readonly Shape[];
  /** Number of messages in view that were not drawn because they exceed the arrow limit. */
  readonly omittedCount: number;
  /** Number of arrows whose labels were omitted for lack of space. */
  readonly unlabeledCount: number;
}

/** The rank of messages with no special relevance, which are labeled last. */
const ORDINARY_RANK = 5;

/**
 * Ranks a message for labeling, lowest first. The selected message comes first, followed by
 * messages that are faulty or relevant to the failure.
 */
function labelRank(
  message: MessageView,
  subject: FailureSubject,
  focus: FocusedRequests,
  { selectedMessage }: DisplayOptions,
) {
  if (message.id === selectedMessage || message.isFatal === true) return 0;
  if (message.because === 'override') return 1;
  if (focus !== null && message.regards.some((request) => focus.has(request))) return 2;
  if (message.repeats) return ORDINARY_RANK;
  if (involvesSubject(subject, message)) return 3;
  return message.because === 'sent' ? ORDINARY_RANK : 4;
}

/**
 * Returns the maximum number of arrows to draw. Above this limit, only the selected message is
 * drawn.
 */
export const arrowsMax = ({ operations }: RunView): number =>
  operations.length >= MERGE_THRESHOLD ? LONG_RUN_ARROWS_MAX : ARROWS_MAX;

export function drawMessages(
  view: RunView,
  layout: Layout,
  window: Window,
  options: DisplayOptions,
  focus: FocusedRequests,
): DrawnMessages {
  const inView = visibleMessages(view, options).filter(({ sentMs, legs }) =>
    isInView(layout, window, sentMs, legs.at(-1)?.atMs ?? sentMs),
  );
  const others = inView.filter(({ id }) => id !== options.selectedMessage);
  const exceedsLimit = others.length > arrowsMax(view);
  // The selected message is always drawn.
  const toDraw = exceedsLimit ? inView.filter(({ id }) => id === options.selectedMessage) : inView;
  const subject = failureSubjectOf(view);
  const isCrowded = toDraw.length > LABELED_MAX;
  const arrows = toDraw.map((message) => {
    const rank = labelRank(message, subject, focus, options);
    return { message, rank, lines: linesOf(layout, window, message) };
  });
  const shapes = arrows.map(({ message, lines, rank }) =>
    drawMessage(lines, message, focus, isCrowded && rank === ORDINARY_RANK),
  );
  const toLabel = arrows.filter(({ message, rank }) => {
    return (
      rank < ORDINARY_RANK || message.says !== undefined || (!message.repeats && focus === null)
    );
  });
  const labels = placeLabels(
    view,
    layout,
    window,
    isCrowded ? toLabel.filter(({ rank }) => rank < ORDINARY_RANK) : toLabel,
  );
  const omittedCount = exceedsLimit ? others.length : 0;
  return { shapes, labels, omittedCount, unlabeledCount: toLabel.length - labels.length };
}

interface RankedMessage {
  readonly message: MessageView;
  readonly lines: readonly Line[];
  readonly rank: number;
}

/** Labels as many messages as fit, in rank order. */
function placeLabels(
  view: RunView,
  layout: Layout,
  window: Window,
  toLabel: readonly RankedMessage[],
): Shape[] {
  const occupied = violationLabelBoxes(view, layout, window);
  return [...toLabel]
    .sort((left, right) => left.rank - right.rank)
    .flatMap(
      ({ message, lines }) => placeLabel(layout, window.widthPx, lines, message, occupied) ?? [],
    );
}
