// Dense cases keep their generated faults, but many clients write one key while a reader polls every
// replica. A stale read is visible only between a write and the moment when the replica catches up,
// and the few reads of an ordinary case usually miss that period.

import fc from 'fast-check';
import type { Fault } from '../faults/fault.ts';
import type { Arbitrary } from './draw.ts';
import { chance, fraction } from './draw.ts';
import type { InterpretContext } from './interpreter-types.ts';

export const DENSE_WRITERS = 12;

/** The range of the number of operations in a dense case. */
export const DENSE_OPERATIONS = { min: 40, max: 200 } as const;

/** Selects a share of the cases, if the campaign allows dense ones. */
export const isDenseCase = (
  { mayBeDense = false }: InterpretContext,
  share: number,
): Arbitrary<boolean> => chance(mayBeDense ? share : 0);

export interface Period {
  readonly fromMs: number;
  readonly toMs: number;
}

/** Returns the period that the faults cover, assuming that their triggers fire at `triggerMs`. */
export function periodOf(faults: readonly Fault[], triggerMs: number): Period {
  if (faults.length === 0) return { fromMs: 0, toMs: 0 };
  const startOf = ({ after, atMs }: Fault): number => atMs + (after === undefined ? 0 : triggerMs);
  return {
    fromMs: Math.min(...faults.map(startOf)),
    toMs: Math.max(...faults.map((fault) => startOf(fault) + fault.forMs)),
  };
}

/** Divides a period into `count` equal parts, and generates a time in each. */
export const spreadOver = ({ fromMs, toMs }: Period, count: number): Arbitrary<number[]> =>
  fc
    .array(fraction, { minLength: count, maxLength: count })
    .map((offsets) =>
      offsets.map((offset, nth) => Math.floor(fromMs + ((nth + offset) * (toMs - fromMs)) / count)),
    );

/** Converts ascending start times into the pauses before them. */
export const pausesBefore = (timesMs: readonly number[]): number[] =>
  timesMs.map((ms, nth) => ms - (timesMs[nth - 1] ?? 0));
