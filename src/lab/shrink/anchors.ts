// Removes operations that only position a fault, by making the fault wait for a step of the program.

import { anchorsOf, withAnchor } from '../cause/anchor.ts';
import { withoutFault } from '../cause/compare.ts';
import type { RecordedRun } from '../cause/trail.ts';
import { Trail, valuesOf } from '../cause/trail.ts';
import { stopPointOf, isLateTurn } from '../faults/fault.ts';
import { sessionMapping } from '../run/guarantees.ts';
import type { RecordedStep } from '../run/recording.ts';
import { HostError } from '../run/system.ts';
import type { Scenario } from '../scenario/scenario.ts';
import { countParts, partsOf, sizeOf, withParts } from './parts.ts';
import type { ShrinkState } from './state.ts';
import { isBudgetExhausted, tryCandidate } from './state.ts';
import { checkInterruptibly } from '../run/interruptible-check.ts';

/** The number of steps before a fault that are tried as its anchor. */
const ANCHORS_MAX = 3;

/** Each operation costs several recorded runs, so a larger scenario is left as it is. */
const PARTS_MAX = 6;

async function record(state: ShrinkState, scenario: Scenario): Promise<RecordedRun | null> {
  if (isBudgetExhausted(state)) return null;
  state.runs++;
  try {
    const outcome = await state.execute(scenario, { recording: true });
    const judgement = checkInterruptibly(
      outcome,
      state.guarantees,
      sessionMapping(scenario),
      state.statesMax,
    );
    return outcome.recording ? { outcome, judgement, recording: outcome.recording } : null;
  } catch (error) {
    if (!(error instanceof HostError)) state.onError(error);
    return null;
  }
}

/** Returns the scenario without all operations that lack the failure's values, and then without each one. */
function reductionsOf(scenario: Scenario, trail: Trail): Scenario[] {
  const parts = partsOf(scenario);
  const props = parts.filter(
    (part) =>
      part.kind === 'operation' &&
      trail.valuesIn(JSON.stringify(part.planned.operation)).length === 0,
  );
  return [...(props.length > 1 ? [props] : []), ...props.map((part) => [part])].map((removed) =>
    withParts(
      scenario,
      parts.filter((part) => !removed.includes(part)),
    ),
  );
}

/** Returns whether it removed any operation. */
export async function removeTimingProps(state: ShrinkState): Promise<boolean> {
  const { current } = state;
  if (
    current.faults.length === 0 ||
    current.faults.some(isLateTurn) ||
    sizeOf(current).operations < 2 ||
    countParts(current) > PARTS_MAX
  )
    return false;
  // A fault at the first occurrence of a call depends on no other operation.
  const points = current.faults.map(stopPointOf);
  if (points.every((point) => point !== undefined && point.nth === undefined)) return false;
  const failing = await record(state, current);
  const period = failing?.outcome.faultPeriods.at(-1);
  if (failing === null || period === undefined) return false;
  const trail = new Trail(valuesOf(failing), [failing]);
  const keyOf = ({ node, peer, point, places, label, text }: RecordedStep): string =>
    JSON.stringify([
      node,
      peer,
      point?.call,
      point?.stack,
      places,
      trail.valuesIn(`${label} ${text}`),
    ]);
  const earlier = anchorsOf(trail, failing, period).filter(({ atMs }) => atMs <= period.fromMs);
  // In a file, a fault of a node can wait only for that node's calls, as on real processes.
  const isOfNetwork = ['partition', 'client-link'].includes(
    current.faults[period.fault]?.kind ?? '',
  );
  const usable = earlier.filter(
    ({ node }) => isOfNetwork || node === failing.outcome.nodeNames?.[period.replica ?? -1],
  );
  const keys = new Set(usable.slice(-ANCHORS_MAX).reverse().map(keyOf));
  for (const smaller of keys.size === 0 ? [] : reductionsOf(current, trail)) {
    const calm = await record(state, withoutFault(smaller, period, failing.outcome));
    if (calm === null) return false;
    const anchors = anchorsOf(trail, calm, period);
    for (const key of keys) {
      const step = anchors.findLast((anchor) => keyOf(anchor) === key);
      if (step && (await tryCandidate(state, withAnchor(smaller, period, step, calm.outcome))))
        return true;
    }
  }
  return false;
}
