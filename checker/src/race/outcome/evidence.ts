/** Records whether the runs of a search exercised the object enough to reveal a race. */

import type { Evidence, EvidenceGap, ObservedCall } from '../../internal/index.ts';
import { EvidenceCounter, evidenceGaps, pairEvents } from '../../internal/index.ts';
import { FINAL_CLIENT, clientLetter, isSetup } from '../engine/plan.ts';
import { formatReference } from '../engine/references.ts';
import { isBlank, isLazy } from '../engine/results.ts';
import type { Run } from '../engine/run.ts';
import type { Ignored } from '../oracle/ignored.ts';
import { endOf } from './signature.ts';
import type { Unchecked } from './unchecked.ts';

const PROGRAMMING_ERROR = /^(Type|Reference|Syntax)Error\b/;

interface Expectations {
  /** The methods that must complete, even if no case called them. */
  readonly methods: readonly string[];
  /** Whether an application error counts as a result, for example because a model confirmed it. */
  readonly acceptsErrors: boolean;
  /** False if the user's model interprets the results. */
  readonly comparesResults: boolean;
  readonly ignored: Ignored;
  readonly isExhaustive: boolean;
  /** Whether the test asks for concurrent clients, even if no run had them. */
  readonly isConcurrent: boolean;
  /** The listed services that no call has used so far. */
  readonly unusedServices: ReadonlySet<string>;
}

export class EvidenceTracker {
  /** A method that returned after its run had ended. */
  lateMethod: string | null = null;
  /** The methods that have returned or thrown anything. */
  readonly methodsWithResults = new Set<string>();
  /** Whether any run had an event other than the start of a call, such as a request or a timer. */
  hasWaited = false;
  readonly #expectations: Expectations;
  readonly #counter = new EvidenceCounter();
  /** For each method, why its calls did not complete. */
  readonly #causes = new Map<string, Pick<Unchecked, 'obstacle' | 'detail'>>();
  readonly #undecidedRuns = new WeakSet<Run>();
  #undecidedCount = 0;
  #isSynchronous = true;
  #isWrappedWhole = false;
  #lazyMethod: string | null = null;
  #sharedRow: string | null = null;

  constructor(expectations: Expectations) {
    this.#expectations = expectations;
  }

  /** Excludes a run from the evidence because it had too many possible call orders to check. */
  markUndecided(run: Run): void {
    this.#undecidedRuns.add(run);
  }

  isUndecided(run: Run): boolean {
    return this.#undecidedRuns.has(run);
  }

  addRun(run: Run): void {
    if (this.#undecidedRuns.has(run)) {
      this.#undecidedCount++;
      return;
    }
    this.hasWaited ||= run.trace.some(({ turn }) => turn.kind !== 'call');
    this.#isSynchronous &&= run.isSynchronous && !run.isReal;
    this.#isWrappedWhole ||= run.isSerialized;
    this.#sharedRow ??= run.sharedRow;
    this.#counter.addHistory(this.#observe(run));
    for (const [method, reference] of run.skipped)
      if (!this.#causes.has(method))
        this.#causes.set(method, { obstacle: 'skipped', detail: formatReference(reference) });
    for (const [name, applied] of run.faults) this.#counter.addFault(name, applied);
  }

  get evidence(): Evidence {
    const { evidence } = this.#counter;
    const expected = Object.fromEntries(this.#expectations.methods.map((method) => [method, 0]));
    return { ...evidence, completedByType: { ...expected, ...evidence.completedByType } };
  }

  /** Returns the reasons why a pass would be inconclusive, without those that follow from another. */
  gaps(): Unchecked[] {
    const { evidence } = this;
    const { isConcurrent, comparesResults, unusedServices } = this.#expectations;
    // The calls of a synchronous object in memory cannot overlap in production either.
    const clients = this.#isSynchronous ? 1 : isConcurrent ? 2 : evidence.clients;
    const gaps = evidenceGaps({ ...evidence, clients });
    const causes: Unchecked[] = [];
    if (this.#undecidedCount > 0)
      causes.push({ code: 'too-many-orders', count: this.#undecidedCount });
    if (gaps.length === 0 && this.lateMethod !== null)
      causes.push({ code: 'late-return', names: [this.lateMethod] });
    if (this.#lazyMethod !== null && comparesResults)
      causes.push({ code: 'lazy-result', names: [this.#lazyMethod] });
    if (this.#sharedRow !== null && evidence.overlaps > 0)
      causes.push({ code: 'shared-row', names: [this.#sharedRow] });
    return [
      ...(causes.length > 0 ? causes : gaps.map((gap) => this.#explain(gap))),
      ...[...unusedServices].map((name): Unchecked => ({ code: 'unused-service', names: [name] })),
    ];
  }

  #observe(run: Run): ObservedCall[] {
    const { history, isSerialized } = run;
    const calls = pairEvents(history).filter(({ input }) => !isSetup(input.plannedCall));
    return calls.map(({ input, invokeIndex, completeIndex, outcome }) => {
      const { id, client, call } = input.plannedCall;
      const [type] = call;
      const error = completeIndex === null ? undefined : history[completeIndex]?.note;
      const output = completeIndex === null ? undefined : history[completeIndex]?.output;
      if (!isBlank(output)) this.methodsWithResults.add(type);
      if (isLazy(output) && !this.#expectations.ignored.has(type)) this.#lazyMethod ??= type;
      const hasCrashed =
        outcome === 'ok' &&
        error !== undefined &&
        (!this.#expectations.acceptsErrors || PROGRAMMING_ERROR.test(error));
      if (hasCrashed)
        this.#causes.set(type, {
          obstacle: error.startsWith('HTTP') ? 'returns' : 'throws',
          detail: error,
        });
      else if (outcome !== 'ok' && !this.#causes.has(type))
        this.#causes.set(type, { obstacle: outcome });
      return {
        type,
        // The final calls follow all others, so they do not add a concurrent client.
        process: (client === FINAL_CLIENT ? clientLetter(0) : client).charCodeAt(0),
        call: invokeIndex,
        return: isSerialized ? invokeIndex : completeIndex && endOf(run, id, completeIndex),
        outcome: hasCrashed ? 'crashed' : outcome === 'ok' ? 'completed' : 'incomplete',
      };
    });
  }

  #explain({ kind: code, names }: EvidenceGap): Unchecked {
    if (code === 'no-calls') return { code };
    if (code === 'no-overlap' && this.#isWrappedWhole) return { code, obstacle: 'wrapped-whole' };
    if (code === 'no-overlap' || code === 'fault-not-applied')
      return { code, names, obstacle: this.#expectations.isExhaustive ? 'exhaustive' : undefined };
    const method = names.find((name) => this.#causes.has(name));
    if (method === undefined) return { code, names };
    return { code, names: [...new Set([method, ...names])], ...this.#causes.get(method) };
  }
}
