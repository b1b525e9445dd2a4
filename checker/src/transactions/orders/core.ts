/** Reduces a history without an execution to a few transactions, and describes them. */

import { at, item } from '../../base/ints.ts';
import { ORDER } from '../graph.ts';
import { Inference } from '../inference.ts';
import type { IsolationLevel } from '../levels.ts';
import { inferLists } from '../lists.ts';
import { NONE, STEP, TransactionLog } from '../log.ts';
import { inferRegisters } from '../registers.ts';
import type { MicroOperation, TransactionAnomaly } from '../types.ts';
import type { Rules } from './polygraph.ts';
import { Polygraph } from './polygraph.ts';
import type { Case } from './solver.ts';
import { solve } from './solver.ts';

export interface Refutation {
  readonly polygraph: Polygraph;
  readonly cases: readonly Case[];
}

/** The budget of a reduction, and the cost of copying one read or write, in the steps of the graph. */
const REDUCTION_STEPS = 20_000_000;
const STEPS_PER_COPY = 30;
const CASES_SHOWN = 8;

/**
 * Keeps the steps that satisfy `isKept`, except reads and list elements whose write is left out.
 * Every execution of the history is also one of the result.
 */
function restrict(
  { log, source }: Inference,
  isKept: (id: number, key: number) => boolean,
): TransactionLog {
  const part = new TransactionLog(log.initial);
  part.isList = log.isList;
  for (let id = 0; id < log.count; id++) {
    const steps: MicroOperation[] = [];
    for (let step = log.firstStep.get(id); step < log.firstStep.get(id + 1); step++) {
      const key = log.stepKey.get(step);
      const writer = at(source, step);
      if (!isKept(id, key) || log.stepKind.get(step) === STEP.unknownRead) continue;
      const operation = log.step(step);
      const [, name, value] = operation;
      if (typeof value === 'object' && value !== null) {
        const elements = value.filter((each) =>
          isKept(log.stepOwner.get(log.findWrite(key, log.values.idOf(each))), key),
        );
        steps.push(['r', name, elements]);
      } else if (writer < 0 || isKept(writer, key)) steps.push(operation);
    }
    if (steps.length === 0) continue;
    part.add(
      {
        process: log.processes.items[log.process.get(id)],
        status: log.status.get(id),
        invokeIndex: log.invokeIndex.get(id),
        completeIndex: log.completeIndex.get(id),
        line: log.line.get(id),
      },
      steps,
    );
  }
  return part;
}

/** Returns the transactions on the cycles, with the writers that justify their edges. */
function findParticipants({ polygraph, cases }: Refutation): Set<number> {
  const { log, source } = polygraph.inference;
  const chains = new Set(cases.flatMap(({ pairs }) => pairs.flat()));
  const ids = new Set(
    cases.flatMap(({ nodes }) => nodes.map((node) => polygraph.transactionAt(node))),
  );
  ids.delete(NONE);
  for (const id of Array.from(ids)) {
    for (let step = log.firstStep.get(id); step < log.firstStep.get(id + 1); step++) {
      chains.add(source.length + log.stepKey.get(step));
      if (at(source, step) >= 0) ids.add(at(source, step));
    }
  }
  for (const chain of chains) for (const id of polygraph.writersOf(chain)) ids.add(id);
  return ids;
}

/** Removes transactions and then keys for as long as the rest has no execution. */
export function reduce(refutation: Refutation, rules: Rules, isLate: () => boolean): Refutation {
  let best = refutation;
  let stepsLeft = REDUCTION_STEPS;
  const keep = (isKept: (id: number, key: number) => boolean): boolean => {
    const inference = new Inference(restrict(best.polygraph.inference, isKept));
    (inference.log.isList ? inferLists : inferRegisters)(inference);
    const polygraph = new Polygraph(inference, inference.buildGraph(), rules);
    const solution = solve(polygraph, () => polygraph.graph.steps > stepsLeft / 2);
    stepsLeft -= polygraph.graph.steps + STEPS_PER_COPY * inference.source.length;
    if (solution.kind === 'refuted') best = { polygraph, cases: solution.cases };
    return solution.kind === 'refuted';
  };
  const participants = findParticipants(best);
  keep((id) => participants.has(id));
  for (const isKey of [false, true]) {
    const count = ({ log } = best.polygraph.inference): number =>
      isKey ? log.keys.items.length : log.count;
    for (let size = count() >> 1; size > 0; size >>= 1) {
      for (let from = 0; from < count() && stepsLeft > 0 && !isLate();) {
        const isOutside = (index: number): boolean => index < from || index >= from + size;
        if (!keep((id, key) => isOutside(isKey ? key : id))) from += size;
      }
    }
  }
  return best;
}

function describeCase(
  polygraph: Polygraph,
  { pairs, nodes }: Case,
  { hasSnapshots }: Rules,
): string {
  const conditions = pairs.map(
    ([earlier, later]) =>
      `T${polygraph.writerOf(earlier) + 1} wrote key ${polygraph.inference.log.step(earlier)[1]} before T${polygraph.writerOf(later) + 1}`,
  );
  const names = nodes.flatMap((node) => {
    const id = polygraph.transactionAt(node);
    return id === NONE
      ? []
      : `T${id + 1}${hasSnapshots ? (id === node ? ' commits' : ' reads') : ''}`;
  });
  const opening = pairs.length === 0 ? 'The' : `If ${conditions.join(' and ')}, the`;
  return `${opening} dependencies form the cycle ${[...names, names[0]].join(' -> ')}.`;
}

export function describeRefutation(
  { polygraph, cases }: Refutation,
  level: IsolationLevel,
  rules: Rules,
): TransactionAnomaly {
  const { log } = polygraph.inference;
  const name = `no-${rules.hasSnapshots ? 'snapshot' : 'serial'}-order${item(['', '-process', '-realtime'], rules.order)}`;
  const condition =
    rules.order === ORDER.none
      ? ''
      : ` that respects ${rules.order === ORDER.process ? 'the order of each process' : 'real time'}`;
  const sentences = new Set(cases.map((each) => describeCase(polygraph, each, rules)));
  return {
    name,
    title: `${name} (cycle in every order of writes)`,
    level,
    summary: [
      `No ${rules.hasSnapshots ? 'order of snapshots and commits' : 'serial order'}${condition} explains these steps. Unrelated steps are omitted.`,
      ...(sentences.size > CASES_SHOWN ? [] : sentences),
    ].join(' '),
    transactions: Array.from({ length: log.count }, (_, id) => log.transaction(id)),
    dependencies: [],
  };
}
