// Timeline navigation: zooming, panning, compressing idle time, and saving and restoring the
// visible time range.

import type { Window } from '../draw/layout.ts';
import { msAtPx } from '../draw/layout.ts';
import { failureTimeRange } from '../view/items.ts';
import { causeMs } from '../view/step-navigation.ts';
import { fitRangeExactly, fitRange, pan, resize, fitWholeRun, zoom } from '../draw/camera.ts';
import type { TimeRange } from './lazy-lists.ts';
import type { Timeline } from './timeline.ts';
import { updateLayout, redraw, setFailureOnly } from './timeline.ts';

/**
 * The lowest legible zoom level. If the whole run does not fit at this level, the timeline
 * initially shows only the time around the failure.
 */
const LEGIBLE_PX_PER_UNIT = 0.9;

/**
 * If the failure and its earlier cause do not both fit at this zoom level, the timeline initially
 * shows only the failure.
 */
const CAUSE_MIN_PX_PER_UNIT = 0.45;

/**
 * Returns the initial window: the whole run if that is legible, otherwise the range from the cause
 * to the failure.
 */
function initialWindow({ layout, view, isFailure }: Timeline, widthPx: number): Window {
  const wholeRun = fitWholeRun(layout, widthPx);
  if (isFailure) return wholeRun;
  const focus = failureTimeRange(view);
  if (wholeRun.pxPerUnit >= LEGIBLE_PX_PER_UNIT || focus === null) return wholeRun;
  const cause = view.stepping.kind === 'steps' ? causeMs(view.stepping.stepLog) : null;
  const fromMs = Math.min(cause ?? Infinity, focus.fromMs);
  const withCause = fitRange(layout, wholeRun, fromMs, focus.toMs);
  return withCause.pxPerUnit >= CAUSE_MIN_PX_PER_UNIT
    ? withCause
    : fitRange(layout, wholeRun, focus.fromMs, focus.toMs);
}

export function resetWindow(timeline: Timeline): void {
  timeline.window = initialWindow(timeline, Math.max(200, timeline.plot.clientWidth));
}

function moveTo(timeline: Timeline, window: Window): void {
  timeline.window = window;
  timeline.isMoved = true;
  redraw(timeline);
  timeline.onViewChange();
}

export function zoomBy(timeline: Timeline, factor: number, atPx?: number): void {
  const { layout, window } = timeline;
  moveTo(timeline, zoom(layout, window, factor, atPx ?? window.widthPx / 2));
}

export function panBy(timeline: Timeline, px: number): void {
  moveTo(timeline, pan(timeline.layout, timeline.window, px));
}

export function zoomToFit(timeline: Timeline): void {
  moveTo(timeline, fitWholeRun(timeline.layout, timeline.window.widthPx));
}

/** Switches between the failure view and the whole run, and reports the view change. */
export function switchScope(timeline: Timeline, isFailure: boolean): void {
  setFailureOnly(timeline, isFailure);
  timeline.onViewChange();
}

export function showConflict(timeline: Timeline): void {
  const focus = failureTimeRange(timeline.view);
  if (focus === null) return;
  const { layout, window } = timeline;
  moveTo(timeline, fitRange(layout, window, focus.fromMs, focus.toMs));
}

export function setIdleFolding(timeline: Timeline, fold: boolean): void {
  timeline.fold = fold;
  updateLayout(timeline);
  timeline.onViewChange();
}

export function fitWidth(timeline: Timeline): void {
  const width = timeline.plot.clientWidth;
  if (width < 50 || Math.abs(width - timeline.window.widthPx) < 1) return;
  timeline.window = resize(timeline.layout, timeline.window, width);
  redraw(timeline);
}

const isSameWindow = (left: Window, right: Window): boolean =>
  Math.abs(left.pxPerUnit / right.pxPerUnit - 1) < 0.001 &&
  Math.abs(left.from - right.from) * left.pxPerUnit < 1;

/** Returns the visible time range for the URL, or null if the window is in its initial position. */
export function rangeForUrl(timeline: Timeline): TimeRange | 'all' | null {
  const { layout, window, isMoved } = timeline;
  if (!isMoved || isSameWindow(window, initialWindow(timeline, window.widthPx))) return null;
  if (isSameWindow(window, fitWholeRun(layout, window.widthPx))) return 'all';
  const ms = (px: number): number =>
    Math.max(0, Math.round(msAtPx(layout, window, px) * 100) / 100);
  return { fromMs: ms(0), toMs: ms(window.widthPx) };
}

/** Shows a time range read from the URL. */
export function showTimeRange(timeline: Timeline, range: TimeRange | 'all'): void {
  const { layout, window } = timeline;
  timeline.window =
    range === 'all'
      ? fitWholeRun(layout, window.widthPx)
      : fitRangeExactly(layout, window, range.fromMs, range.toMs);
  timeline.isMoved = true;
  redraw(timeline);
}

/** Switches to the whole run when the user expands the stepper section. */
export function showAllWhenOpened(steps: Element, timeline: Timeline): void {
  steps
    .closest('details')
    ?.querySelector('summary')
    ?.addEventListener('click', () => {
      if (timeline.isFailure) switchScope(timeline, false);
    });
}
