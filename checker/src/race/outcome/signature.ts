/** Identifies a failure by its harm and its methods, which depend on neither seeds nor source lines. */

import { pairEvents } from '../../index.ts';
import type { PlannedCall } from '../engine/plan.ts';
import { FINAL_CLIENT, FIXED_SETUP, isSetup } from '../engine/plan.ts';
import type { Run } from '../engine/run.ts';
import type { RaceFinding } from '../types.ts';

export type Harm = RaceFinding['harm'];

/** A lower rank is worse. */
export const RANKS: Readonly<Record<Harm, number>> = {
  invariant: 1,
  data: 1,
  hang: 2,
  uncaught: 2,
  result: 2,
  rejection: 3,
};

export const TRIGGERS = ['overlap', 'fault', 'sequence'] as const;

export interface Signature {
  readonly harm: Harm;
  readonly trigger: (typeof TRIGGERS)[number];
  /** The method of each call that overlapped or had a fault, sorted. Without such calls, those of `called`. */
  readonly methods: readonly string[];
  /** The distinct methods of the run. Default: `methods`. */
  readonly called?: readonly string[];
}

/** Returns the history index at which a call ends. One that responds first and writes afterwards ends with its last message. */
export function endOf({ trace, tracePositions }: Run, id: string, completeIndex: number): number {
  const step = trace.findLastIndex(({ turn }) => turn.owner === id && turn.of !== '');
  return Math.max(
    completeIndex,
    tracePositions.findLastIndex((position) => position <= step),
  );
}

const methodOf = ({ call }: PlannedCall): string => call[0];

export function signatureOf(run: Run, harm: Harm): Signature {
  const spans = pairEvents(run.history)
    .map(({ input: { plannedCall: call }, invokeIndex, completeIndex }) => ({
      call,
      start: invokeIndex,
      end: completeIndex === null ? Infinity : endOf(run, call.id, completeIndex),
    }))
    .filter(({ call }) => call.client !== FINAL_CLIENT && !call.id.startsWith(FIXED_SETUP));
  const faulty = run.trace.filter(({ mishap }) => mishap !== null).map(({ turn }) => turn.owner);
  const racing = spans.filter(({ call }) => !isSetup(call));
  const involved = racing.filter(
    (a) =>
      faulty.includes(a.call.id) ||
      racing.some((b) => a !== b && a.start <= b.end && b.start <= a.end),
  );
  const called = [...new Set(spans.map(({ call }) => methodOf(call)))].sort();
  return {
    harm,
    trigger: faulty.length > 0 ? 'fault' : involved.length > 0 ? 'overlap' : 'sequence',
    methods: involved.length > 0 ? involved.map(({ call }) => methodOf(call)).sort() : called,
    called,
  };
}

export const isAtLeast = (harm: Harm, other: Harm): boolean =>
  harm === other || RANKS[harm] < RANKS[other];

/** Returns whether a known failure accounts for another, which contains its calls and does no other harm of its rank or worse. */
export function covers(known: Signature, other: Signature): boolean {
  if (!isAtLeast(known.harm, other.harm)) return false;
  if (known.trigger === 'sequence')
    return known.methods.every((method) => (other.called ?? other.methods).includes(method));
  const count = ({ methods }: Signature, method: string): number =>
    methods.filter((each) => each === method).length;
  return (
    (other.trigger === known.trigger || other.trigger === 'fault') &&
    known.methods.every((method) => count(known, method) <= count(other, method))
  );
}

/** Sorts the worst first, and then the simplest. */
export const byHarm = (a: Signature, b: Signature): number =>
  RANKS[a.harm] - RANKS[b.harm] ||
  Number(a.trigger === 'fault') - Number(b.trigger === 'fault') ||
  Number(b.trigger === 'sequence') - Number(a.trigger === 'sequence') ||
  a.methods.length - b.methods.length;
