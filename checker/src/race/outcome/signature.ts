/** Identifies a failure by its damage and its methods, which depend on neither seeds nor line numbers. */

import { pairEvents } from '../../internal/index.ts';
import { RETURNED_FALSE } from '../engine/invariant.ts';
import type { PlannedCall } from '../engine/plan.ts';
import { FINAL_CLIENT, FIXED_SETUP, isSetup } from '../engine/plan.ts';
import type { Run } from '../engine/run.ts';
import { SETUP_OWNER } from '../engine/world.ts';
import type { Damage, Harm } from '../oracle/damage.ts';
import { WRONG_VALUE } from '../oracle/damage.ts';

export type { Harm };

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

export interface Calls {
  readonly trigger: (typeof TRIGGERS)[number];
  /** The method of each call that overlapped or had a fault, sorted. Without such calls, those of `called`. */
  readonly methods: readonly string[];
  /** The distinct methods of the run. Default: `methods`. */
  readonly called?: readonly string[];
  /** The methods that other work may have interrupted. Default: `methods`. */
  readonly exposed?: readonly string[];
}

export interface Signature extends Calls, Damage {}

export interface Accepted extends Calls {
  readonly harm: Harm;
  /** Null if the entry names no damage, and is matched by its calls. */
  readonly damage: readonly string[] | null;
  /** The methods that are known not to be atomic. Null if the entry covers all methods. */
  readonly interrupted: readonly string[] | null;
  /** The damage that the replay of an entry without `damage` shows. Null for other entries. */
  readonly shown: readonly Damage[] | null;
}

export const keyOf = ({ harm, damage, trigger, methods }: Signature): string =>
  [harm, damage, trigger, methods].join();

/** Returns the history index at which a call ends. One that responds first and writes afterwards ends with its last message. */
export function endOf({ trace, tracePositions }: Run, id: string, completeIndex: number): number {
  const step = trace.findLastIndex(({ turn }) => turn.owner === id && turn.of !== '');
  return Math.max(
    completeIndex,
    tracePositions.findLastIndex((position) => position <= step),
  );
}

const methodOf = ({ call }: PlannedCall): string => call[0];

/** Returns the calls that had a fault, or that have a step of other work between two of their steps. */
function findInterruptedCalls(steps: Run['trace']): Set<string> {
  const owners = steps.map(({ turn }) => turn.owner);
  return new Set(
    owners.filter(
      (owner, at) =>
        steps[at]?.mishap !== null || (owners.indexOf(owner) < at && owners[at - 1] !== owner),
    ),
  );
}

/** Returns the methods whose requests another client came between, or else all methods of the race. */
export function interruptedMethods(run: Run): readonly string[] {
  const ids = findInterruptedCalls(run.trace.filter(({ turn }) => turn.kind === 'question'));
  const calls = run.plan.calls.filter((call) => ids.has(call.id) && !isSetup(call));
  return [...new Set(calls.length > 0 ? calls.map(methodOf) : callsOf(run).methods)].sort();
}

export function callsOf(run: Run): Calls {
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
  const steps = run.trace.slice(run.setupSteps);
  // A job does not show which call caused it, and real overlaps leave no order of steps.
  const isUntraceable =
    run.isConcurrent ||
    steps.some(({ turn, ticks }) => ticks !== null || turn.owner === SETUP_OWNER);
  const ids = findInterruptedCalls(steps);
  const interrupted = spans.filter(({ call }) => ids.has(call.id));
  return {
    exposed:
      isUntraceable || interrupted.length === 0
        ? called
        : interrupted.map(({ call }) => methodOf(call)),
    trigger: faulty.length > 0 ? 'fault' : involved.length > 0 ? 'overlap' : 'sequence',
    methods: involved.length > 0 ? involved.map(({ call }) => methodOf(call)).sort() : called,
    called,
  };
}

/** Returns whether `other` has all the calls of `known`. */
export function containsCalls(known: Calls, other: Calls): boolean {
  if (known.trigger === 'sequence')
    return known.methods.every((method) => (other.called ?? other.methods).includes(method));
  const count = ({ methods }: Calls, method: string): number =>
    methods.filter((each) => each === method).length;
  return (
    (other.trigger === known.trigger || other.trigger === 'fault') &&
    known.methods.every((method) => count(known, method) <= count(other, method))
  );
}

const isOfReply = (harm: Harm): boolean => harm === 'result' || harm === 'rejection';

/** Returns whether the code that an entry blames may have caused a failure. */
export function isRelated(entry: Accepted, found: Calls): boolean {
  const { exposed = found.methods, called = found.methods } = found;
  const suspects = entry.trigger === 'sequence' ? called : exposed;
  return (
    containsCalls(entry, found) ||
    (entry.interrupted ?? entry.methods).some((method) => suspects.includes(method))
  );
}

/** Returns whether an entry accepts one damage of a failure. */
export function accepts(entry: Accepted, found: Omit<Signature, 'damage'>, name: string): boolean {
  const { harm } = found;
  // Unrelated bugs can spoil the same reply, so these names need the calls too.
  const isVague = isOfReply(harm) || harm === 'hang' || name === RETURNED_FALSE;
  if (entry.damage !== null) {
    if (entry.harm !== harm || !entry.damage.includes(name)) return false;
    if (isVague) return containsCalls(entry, found);
    if (entry.interrupted !== null && !isRelated(entry, found)) return false;
    return [found.trigger, 'sequence'].includes(entry.trigger) || found.trigger === 'fault';
  }
  if (!containsCalls(entry, found)) return false;
  if (entry.harm === harm && (isVague || entry.shown === null)) return true;
  if (isOfReply(harm) && RANKS[entry.harm] < RANKS[harm]) return true;
  return entry.shown?.some((each) => each.harm === harm && each.damage.includes(name)) === true;
}

/** Returns the damage of `other` that none of the `known` failures has. */
export const newDamage = (known: readonly Damage[], other: Damage): string[] =>
  other.damage.filter(
    (name) => !known.some(({ harm, damage }) => harm === other.harm && damage.includes(name)),
  );

/** Returns whether one bug tends to show under many such names, as a lost update does in each reader. */
export const isSymptom = ({ harm, damage }: Damage): boolean =>
  harm === 'hang' || damage.every((name) => name.startsWith(WRONG_VALUE));

/** Returns whether a failure adds nothing to a report of the `known` ones. */
export function explains(known: readonly Signature[], other: Signature): boolean {
  const related = known.filter((each) => containsCalls(each, other));
  const isCause = (each: Signature): boolean =>
    each.harm === other.harm
      ? isSymptom(each)
      : isOfReply(other.harm) && RANKS[each.harm] < RANKS[other.harm];
  return related.some(isCause) || newDamage(related, other).length === 0;
}

/** Sorts the worst first, and then the simplest. */
export const byHarm = (a: Signature, b: Signature): number =>
  RANKS[a.harm] - RANKS[b.harm] ||
  Number(isSymptom(b)) - Number(isSymptom(a)) ||
  Number(a.trigger === 'fault') - Number(b.trigger === 'fault') ||
  Number(b.trigger === 'sequence') - Number(a.trigger === 'sequence') ||
  a.methods.length - b.methods.length;
