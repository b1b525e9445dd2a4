// Draws the background of the timeline: lanes, the time axis, folded idle intervals and fault
// bands.

import type { FaultLayout, LaneLayout, Layout, Window } from './layout.ts';
import { AXIS_PX, FAULT_ROW_PX, isInView, xAt } from './layout.ts';
import { msAt, axisTicks } from './scale.ts';
import type { Shape } from './shapes.ts';
import { CHARACTER_PX, truncateToWidth, group, round, shape, text } from './shapes.ts';

const TICK_PX = 62;
/** Offset of a fault label from the left end of the visible part of its band. */
const LABEL_INSET_PX = 6;

function formatTick(ms: number): string {
  return `${String(ms < 100 ? Math.round(ms * 10) / 10 : Math.round(ms))} ms`;
}

function drawLaneBackground(
  { lane, top, y, height }: LaneLayout,
  index: number,
  widthPx: number,
): Shape {
  const background = shape('rect', {
    x: 0,
    y: top,
    width: widthPx,
    height,
    class: index % 2 === 1 && lane.kind !== 'replica' ? 'lane odd' : 'lane',
  });
  const line = { x1: 0, x2: widthPx, y1: y, y2: y, class: `life ${lane.kind}` };
  // Label each lane inside the diagram, because the printed page omits the column of lane names. A
  // replica's label is raised so that it does not overlap the replica's start marker.
  const nameY = y - (lane.kind === 'replica' ? 12 : 7);
  const name = text(2, nameY, lane.kind === 'probe' ? 'probe' : lane.id, 'paper-name');
  return group({}, [background, shape('line', line), name]);
}

export function drawLanes(layout: Layout, widthPx: number): Shape[] {
  return [...layout.lanes.values()].map((lane, index) => drawLaneBackground(lane, index, widthPx));
}

/** Draws the lane names for the column to the left of the diagram. */
export function drawLaneNames(layout: Layout): Shape[] {
  const names: Shape[] = [];
  if (layout.faults.length > 0) names.push(text(8, AXIS_PX + 19, 'faults', 'section'));
  for (const { lane, y } of layout.lanes.values()) {
    // The column is narrow, so the note names the node of a final reader.
    const name = lane.kind === 'probe' ? 'probe' : lane.id.replace(/^final-.*/, 'final');
    names.push(text(8, y + (lane.note === '' ? 4 : 0), name, `name ${lane.kind}`));
    if (lane.note !== '') names.push(text(8, y + 12, lane.note, 'note'));
  }
  return names;
}

export function drawAxis(layout: Layout, window: Window): Shape[] {
  const { scale, heightPx } = layout;
  const fromMs = Math.max(0, msAt(scale, window.from));
  const toMs = msAt(scale, window.from + window.widthPx / window.pxPerUnit);
  const spacingPx = Math.max(TICK_PX, (formatTick(toMs).length + 1) * CHARACTER_PX);
  return axisTicks(scale, fromMs, toMs, window.pxPerUnit, spacingPx).map((ms) => {
    const x = round(xAt(layout, window, ms));
    const line = { x1: x, x2: x, y1: AXIS_PX - 5, y2: heightPx, class: 'tick' };
    return group({}, [shape('line', line), text(x + 4, 15, formatTick(ms), 'tick-label')]);
  });
}

/**
 * Draws a shaded column for each idle interval that is compressed on the time axis, labeled with
 * its real duration.
 */
export function drawFolds(layout: Layout, window: Window): Shape[] {
  const shapes: Shape[] = [];
  for (const { fromMs, toMs } of layout.scale.folds) {
    if (!isInView(layout, window, fromMs, toMs)) continue;
    const x = xAt(layout, window, fromMs);
    const width = xAt(layout, window, toMs) - x;
    const column = { x: round(x), y: AXIS_PX, width: round(width), class: 'fold' };
    shapes.push(shape('rect', { ...column, height: layout.heightPx - AXIS_PX }));
    const label = `⋯ ${String(Math.round(toMs - fromMs))} ms`;
    if (width > label.length * CHARACTER_PX * 0.85) {
      shapes.push(text(x + width / 2, layout.heightPx - 12, label, 'fold-label'));
    }
  }
  return shapes;
}

/** Shades the background of all lanes for the duration of each fault. */
export function drawFaultBackground(layout: Layout, window: Window): Shape[] {
  return layout.faults
    .filter(({ fault }) => isInView(layout, window, fault.fromMs, fault.toMs))
    .map(({ fault, top }) => {
      const x = xAt(layout, window, fault.fromMs);
      const width = Math.max(2, xAt(layout, window, fault.toMs) - x);
      const bounds = { x: round(x), y: top, width: round(width), height: layout.heightPx - top };
      return shape('rect', { ...bounds, class: `fault-ground ${fault.kind}` });
    });
}

const POINT_PX = 8;

function faultBand(layout: Layout, window: Window, { fault, top }: FaultLayout): Shape {
  const x = xAt(layout, window, fault.fromMs);
  const end = xAt(layout, window, fault.toMs);
  const band = {
    x: round(x),
    y: top,
    width: round(Math.max(4, end - x)),
    height: FAULT_ROW_PX - 4,
    rx: 3,
    class: `fault ${fault.kind}`,
  };
  const labelX = Math.max(x, 0) + LABEL_INSET_PX;
  const laterFaultXs = layout.faults
    .filter((other) => other.top === top && other.fault.fromMs > fault.fromMs)
    .map((other) => xAt(layout, window, other.fault.fromMs));
  const label = truncateToWidth(
    fault.label,
    Math.min(window.widthPx, ...laterFaultXs) - labelX - 4,
  );
  // A pointed end marks a fault that continues, as it marks a pending operation.
  const right = band.x + band.width;
  const bottom = top + band.height;
  const points = [
    band.x,
    top,
    right,
    top,
    right + POINT_PX,
    (top + bottom) / 2,
    right,
    bottom,
    band.x,
    bottom,
  ];
  const parts = [
    fault.continues
      ? shape('path', { d: `M${points.map(round).join(' ')}Z`, class: band.class })
      : shape('rect', band),
  ];
  if (label !== null && end > 0) parts.push(text(labelX, top + 13, label, 'fault-label'));
  return group({ class: 'item' }, parts, `fault=${String(fault.id)}`);
}

export function drawFaults(layout: Layout, window: Window): Shape[] {
  return layout.faults
    .filter(({ fault }) => isInView(layout, window, fault.fromMs, fault.toMs))
    .map((faultLayout) => faultBand(layout, window, faultLayout));
}
