/** Records what a search has exercised, and describes it after a pass. */

import { pairEvents } from '../../index.ts';
import { UNKNOWN_ACCESS, changesData } from '../engine/access.ts';
import { rejectionOf } from '../oracle/observations.ts';
import type { Plan } from '../engine/plan.ts';
import { FIXED_SETUP, isSetup } from '../engine/plan.ts';
import { serializePlan } from '../engine/replay-string.ts';
import type { Run, RunEvent } from '../engine/run.ts';
import type { Coverage } from '../types.ts';

const NAMES_SHOWN = 8;

export interface PlanProgress extends Omit<Coverage, 'neverSucceeded' | 'neverWrote'> {
  /** Whether a longer search would cover more. */
  readonly hasWork: boolean;
  /** The number of unfinished pairs that have had no run. */
  readonly untriedPairs: number;
  readonly remarks: readonly string[];
}

export const NO_PROGRESS: PlanProgress = {
  isFinished: false,
  hasWork: true,
  finishedPairs: [],
  unfinishedPairs: [],
  untriedPairs: 0,
  remarks: [],
};

/** Recognizes the usual forms of rejection. A text such as "sold out" counts as a success. */
export function hasSucceeded(end: RunEvent | undefined): boolean {
  if (end?.type !== 'ok' || end.note !== undefined || end.output === false) return false;
  const { ok, success, error } = Object(end.output) as Record<string, unknown>;
  return ok !== false && success !== false && !error && rejectionOf(end.output) === null;
}

export class MethodCoverage {
  readonly #succeeded = new Set<string>();
  readonly #wrote = new Set<string>();
  #hasRequests = false;

  addRun({ history, trace }: Run): void {
    this.#hasRequests ||= trace.some(({ turn }) => turn.kind === 'question');
    for (const { input, completeIndex } of pairEvents(history)) {
      const { id, call } = input.plannedCall;
      if (id.startsWith(FIXED_SETUP)) continue;
      if (hasSucceeded(history[completeIndex ?? -1])) this.#succeeded.add(call[0]);
      const writes = ({ turn }: Run['trace'][number]): boolean =>
        turn.owner === id && turn.kind === 'question' && changesData(turn.access ?? UNKNOWN_ACCESS);
      if (!this.#wrote.has(call[0]) && trace.some(writes)) this.#wrote.add(call[0]);
    }
  }

  summarize(
    methods: readonly string[],
    { hasWork, remarks, untriedPairs: _, ...plan }: PlanProgress,
  ): { readonly coverage: Coverage; readonly text: string } {
    const neverSucceeded = methods.filter((method) => !this.#succeeded.has(method));
    const neverWrote = methods.filter((method) => !this.#wrote.has(method));
    const parts = [
      ...remarks,
      ...list(
        'unfinished',
        plan.unfinishedPairs.map((pair) => pair.join(' + ')),
      ),
      ...list('never succeeded', neverSucceeded),
      ...list('never wrote', this.#hasRequests ? neverWrote : []),
      ...(hasWork ? ['set `thorough: true` or RACE_THOROUGH=1 to finish the plan'] : []),
    ];
    return { coverage: { ...plan, neverSucceeded, neverWrote }, text: parts.join('; ') };
  }
}

function list(title: string, names: readonly string[]): string[] {
  const more = names.length > NAMES_SHOWN ? ` and ${names.length - NAMES_SHOWN} more` : '';
  return names.length === 0 ? [] : [`${title}: ${names.slice(0, NAMES_SHOWN).join(', ')}${more}`];
}

export function exhaustiveProgress(
  methods: readonly string[],
  plans: readonly Plan[],
  isFinished: boolean,
): PlanProgress {
  const sorted = methods.toSorted();
  const pairs = sorted.flatMap((a, index) => sorted.slice(index).map((b) => [a, b] as const));
  const cases = plans.map(({ calls }) => calls.filter((call) => !isSetup(call)));
  const isCovered = ([a, b]: readonly string[]): boolean =>
    isFinished &&
    cases.some((calls) =>
      calls.some(
        (x) => x.call[0] === a && calls.some((y) => y.call[0] === b && y.client !== x.client),
      ),
    );
  const count = new Set(plans.map((plan) => serializePlan(plan) ?? plan)).size;
  return {
    isFinished,
    hasWork: false,
    untriedPairs: 0,
    finishedPairs: pairs.filter(isCovered),
    unfinishedPairs: pairs.filter((pair) => !isCovered(pair)),
    remarks: [
      `${isFinished ? 'every order' : 'some orders'} of the events of ${count === 1 ? '1 case' : `${count} sampled cases`}`,
      'not covered: other calls and arguments, faults, delays, calls that start between microtasks, and memory that the object shares with a dependency',
    ],
  };
}
