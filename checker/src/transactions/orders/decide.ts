/** Decides serializability and snapshot isolation of a history by ordering its writes. */

import { nowMs } from '../../base/clock.ts';
import type { Graph } from '../graph.ts';
import { ORDER } from '../graph.ts';
import type { Inference } from '../inference.ts';
import type { IsolationLevel } from '../levels.ts';
import { includesLevel } from '../levels.ts';
import type { IsolationOptions, TransactionAnomaly } from '../types.ts';
import type { Refutation } from './core.ts';
import { describeRefutation, reduce } from './core.ts';
import type { Rules } from './polygraph.ts';
import { Polygraph } from './polygraph.ts';
import { hasExecution, isExecution } from './replay.ts';
import { solve } from './solver.ts';

/** Stronger levels come first. They leave fewer choices, and their execution proves the weaker ones. */
const RULES = new Map<IsolationLevel, Rules>([
  ['strict-serializable', { hasSnapshots: false, order: ORDER.realtime }],
  ['strong-snapshot-isolation', { hasSnapshots: true, order: ORDER.realtime }],
  ['strong-session-serializable', { hasSnapshots: false, order: ORDER.process }],
  ['strong-session-snapshot-isolation', { hasSnapshots: true, order: ORDER.process }],
  ['serializable', { hasSnapshots: false, order: ORDER.none }],
  ['snapshot-isolation', { hasSnapshots: true, order: ORDER.none }],
]);

const DEFAULT_STEPS = 100_000_000;
const DEFAULT_STEPS_PER_TRANSACTION = 2000;
/** The share of the default budget for a level that cannot change the requested verdict. */
const SIDE_SHARE = 0.05;

/** The search found an execution, or reached one of its limits. */
export type OrderOutcome = 'ordered' | 'states' | 'time';

function* scheduleOf(polygraph: Polygraph, { hasSnapshots }: Rules): Generator<number> {
  const { order, position } = polygraph.graph;
  for (const [index, node] of order.entries()) {
    const id = polygraph.transactionAt(node);
    if (position[node] !== index || polygraph.inference.isCommitted[id] !== 1) continue;
    yield id;
    if (!hasSnapshots) yield id;
  }
}

const unverified = (level: IsolationLevel): Error =>
  new Error(
    `porcupine-ts: internal error: the verdict for ${level} could not be verified. Please report this history.`,
  );

/** Searches each level that no anomaly violates yet. Only the weakest refuted levels get an anomaly. */
export function decideOrders(
  inference: Inference,
  dependencies: Graph,
  isViolated: (level: IsolationLevel) => boolean,
  { isolation = 'serializable', maxStates, maxMs }: IsolationOptions,
): { outcomes: Map<IsolationLevel, OrderOutcome>; anomalies: TransactionAnomaly[] } {
  const outcomes = new Map<IsolationLevel, OrderOutcome>();
  const refutations = new Map<IsolationLevel, Refutation>();
  const deadline = maxMs === undefined ? Infinity : nowMs() + maxMs;
  const isLate = (): boolean => deadline < Infinity && nowMs() >= deadline;
  const defaultSteps = DEFAULT_STEPS + DEFAULT_STEPS_PER_TRANSACTION * inference.log.count;
  const steps = maxStates ?? (maxMs === undefined ? defaultSteps : Infinity);
  const isProven = (level: IsolationLevel): boolean =>
    [...outcomes].some(([other, outcome]) => outcome === 'ordered' && includesLevel(other, level));
  // Without predicates, repeatable read is serializability.
  const requested = isolation === 'repeatable-read' ? 'serializable' : isolation;
  for (const [level, rules] of RULES) {
    if (isViolated(level) || isProven(level)) continue;
    // Any serial order of the dependencies also orders the appends that no read returned.
    if (inference.log.isList && !rules.hasSnapshots) {
      outcomes.set(level, 'ordered');
      continue;
    }
    const canProve =
      RULES.has(requested) && includesLevel(level, requested) && !isProven(requested);
    const limit =
      level === requested ? steps : Math.min(steps, defaultSteps * (canProve ? 0.5 : SIDE_SHARE));
    const polygraph = new Polygraph(inference, dependencies, rules);
    const solution = solve(polygraph, () => polygraph.graph.steps > limit || isLate());
    if (solution.kind === 'refuted') {
      for (const other of refutations.keys())
        if (includesLevel(other, level)) refutations.delete(other);
      refutations.set(level, { polygraph, cases: solution.cases });
    } else if (solution.kind === 'stopped') outcomes.set(level, isLate() ? 'time' : 'states');
    else if (isExecution(inference.log, rules, scheduleOf(polygraph, rules)))
      outcomes.set(level, 'ordered');
    else throw unverified(level);
  }
  for (const level of RULES.keys()) if (isProven(level)) outcomes.set(level, 'ordered');
  const serial = outcomes.get('serializable');
  if (serial !== undefined) outcomes.set('repeatable-read', serial);
  const anomalies = [...refutations].reverse().map(([level, refutation]) => {
    const rules = RULES.get(level) as Rules;
    const core = reduce(refutation, rules, isLate);
    if (hasExecution(core.polygraph.inference.log, rules)) throw unverified(level);
    return describeRefutation(core, level === 'serializable' ? 'repeatable-read' : level, rules);
  });
  return { outcomes, anomalies };
}
