// The time axis. Runs are mostly idle, so idle intervals are compressed ("folded") to keep a 5 ms
// message visible next to a 1 s timeout. A piecewise linear function maps time to axis units, with
// one unit per millisecond outside folds. The zoom maps units to pixels.

/**
 * Idle intervals up to this duration are drawn to scale. Longer intervals are compressed
 * logarithmically.
 */
const FOLD_THRESHOLD_MS = 14;
const UNITS_PER_DOUBLING = 4;

interface Knot {
  readonly ms: number;
  readonly units: number;
}

/** An idle interval that is compressed on the time axis. */
export interface Fold {
  readonly fromMs: number;
  readonly toMs: number;
}

export interface TimeScale {
  readonly knots: readonly Knot[];
  readonly folds: readonly Fold[];
  readonly units: number;
}

function foldedUnits(gapMs: number): number {
  if (gapMs <= FOLD_THRESHOLD_MS) return gapMs;
  return FOLD_THRESHOLD_MS + UNITS_PER_DOUBLING * Math.log2(gapMs / FOLD_THRESHOLD_MS);
}

/**
 * Returns the gaps between `times` that are long enough to be compressed on the axis, in order from
 * 0 to `endMs`.
 */
export function findIdleGaps(times: readonly number[], endMs: number): Fold[] {
  const sorted = Float64Array.from(times).sort();
  const result: Fold[] = [];
  let fromMs = 0;
  for (const ms of [...sorted.filter((time) => time > 0 && time < endMs), endMs]) {
    if (ms - fromMs > FOLD_THRESHOLD_MS) result.push({ fromMs, toMs: ms });
    fromMs = ms;
  }
  return result;
}

/** Builds a scale from 0 to `endMs` that compresses the given idle intervals if `fold` is true. */
export function buildScale(idleGaps: readonly Fold[], endMs: number, fold: boolean): TimeScale {
  const knots: Knot[] = [{ ms: 0, units: 0 }];
  const folds: Fold[] = [];
  let last: Knot = { ms: 0, units: 0 };
  const addKnot = (ms: number, units: number): void => {
    if (ms <= last.ms) return;
    last = { ms, units: last.units + units };
    knots.push(last);
  };
  for (const { fromMs, toMs } of idleGaps) {
    addKnot(fromMs, fromMs - last.ms);
    const gap = toMs - fromMs;
    const units = fold ? foldedUnits(gap) : gap;
    if (units < gap * 0.6) folds.push({ fromMs, toMs });
    addKnot(toMs, units);
  }
  addKnot(endMs, endMs - last.ms);
  return { knots, folds, units: last.units };
}

/**
 * Returns the index of the last breakpoint (knot) of the piecewise linear scale for which
 * `knot[field] <= value`.
 */
function knotBefore(knots: readonly Knot[], field: keyof Knot, value: number): number {
  let low = 0;
  let high = knots.length - 1;
  while (low < high) {
    const middle = Math.ceil((low + high) / 2);
    if ((knots[middle]?.[field] ?? Infinity) <= value) low = middle;
    else high = middle - 1;
  }
  return low;
}

function interpolate(scale: TimeScale, from: keyof Knot, to: keyof Knot, value: number): number {
  const index = knotBefore(scale.knots, from, value);
  const left = scale.knots[index];
  const right = scale.knots[index + 1];
  if (left === undefined) return value;
  if (right === undefined) return left[to] + (value - left[from]);
  return left[to] + ((value - left[from]) / (right[from] - left[from])) * (right[to] - left[to]);
}

export const unitsAt = (scale: TimeScale, ms: number): number =>
  interpolate(scale, 'ms', 'units', ms);

export const msAt = (scale: TimeScale, units: number): number =>
  interpolate(scale, 'units', 'ms', units);

/** Returns the smallest of 1, 2, 5, 10, 20, … that is at least `min`. */
function niceStep(min: number): number {
  const power = 10 ** Math.floor(Math.log10(Math.max(min, 0.001)));
  for (const factor of [1, 2, 5]) if (factor * power >= min) return Math.max(1, factor * power);
  return Math.max(1, 10 * power);
}

interface Interval {
  readonly fromMs: number;
  readonly toMs: number;
}

/**
 * Returns the intervals that are drawn to scale, which lie between the compressed idle intervals.
 */
function unfoldedIntervals(scale: TimeScale): Interval[] {
  const result: Interval[] = [];
  let fromMs = 0;
  for (const fold of scale.folds) {
    result.push({ fromMs, toMs: fold.fromMs });
    fromMs = fold.toMs;
  }
  result.push({ fromMs, toMs: scale.knots.at(-1)?.ms ?? 0 });
  return result;
}

/** Returns the times of the axis ticks, at least `spacingPx` apart at the given zoom. */
export function axisTicks(
  scale: TimeScale,
  fromMs: number,
  toMs: number,
  pxPerUnit: number,
  spacingPx: number,
): number[] {
  const stepMs = niceStep(spacingPx / pxPerUnit);
  const result: number[] = [];
  let lastPx = -Infinity;
  for (const interval of unfoldedIntervals(scale)) {
    if (interval.toMs < fromMs || interval.fromMs > toMs) continue;
    const start = Math.max(interval.fromMs, Math.floor(fromMs / stepMs) * stepMs);
    const end = Math.min(interval.toMs, toMs);
    for (let ms = start; ms <= end; ms = (Math.floor(ms / stepMs) + 1) * stepMs) {
      const px = unitsAt(scale, ms) * pxPerUnit;
      if (px - lastPx < spacingPx) continue;
      result.push(ms);
      lastPx = px;
    }
  }
  return result;
}
