/**
 * Decides whether a search that found no failure exercised the object enough to count as a pass,
 * and suggests remedies if it did not.
 */

import type { Evidence, EvidenceGap, ObservedCall } from '../../index.ts';
import { EvidenceCounter, evidenceGaps, pairEvents } from '../../index.ts';
import { FINAL_CLIENT, clientLetter, isSetup } from '../engine/plan.ts';
import { formatReference } from '../engine/references.ts';
import { RETURN_DATA_HINT, isBlank, isLazy } from '../engine/results.ts';
import type { Run } from '../engine/run.ts';

/**
 * Thrown when `race()` found no failure but could not have detected one, for example because no
 * calls overlapped.
 */
export class InconclusiveError extends Error {
  override readonly name = 'InconclusiveError';
  readonly evidence: Evidence;

  constructor(reasons: readonly string[], evidence: Evidence, mayBeAllowed = true) {
    const advice = mayBeAllowed ? '\nTo accept this result, set `allowInconclusive: true`.' : '';
    super(
      `race: inconclusive: ${reasons.join('\nAlso, ').replace(/(?<=\nAlso, )[A-Z](?=[a-z])/g, (letter) => letter.toLowerCase())}${advice}`,
    );
    this.evidence = evidence;
  }
}

const PROGRAMMING_ERROR = /^(Type|Reference|Syntax)Error\b/;

const WRAP_DEPENDENCIES =
  'Wrap the connections, pools and other dependencies that the object waits for in `slow()`, with `{ real: true }` if they do I/O.';
const TOO_MANY_ORDERS = 'Reduce `clients`, or provide a `model`.';

interface Expectations {
  /** The methods that must complete, even if no case called them. */
  readonly methods: readonly string[];
  /** Whether an application error counts as a result, for example because a model confirmed it. */
  readonly acceptsErrors: boolean;
  /** False if the user's model interprets the results. */
  readonly comparesResults: boolean;
  readonly isExhaustive: boolean;
  /** The listed services that no call has used so far. */
  readonly unusedServices: ReadonlySet<string>;
}

export class EvidenceTracker {
  /** A method that returned after its run had ended. */
  lateMethod: string | null = null;
  /** The headline of a failure with services that did not recur in a replay. */
  unrepeatedFailure: string | null = null;
  readonly #expectations: Expectations;
  readonly #counter = new EvidenceCounter();
  /** For each method, why its calls did not complete. */
  readonly #causes = new Map<string, string>();
  readonly #undecidedRuns = new WeakSet<Run>();
  #undecidedCount = 0;
  /** Whether any run had an event other than the start of a call, such as a request or a timer. */
  #hasWaited = false;
  #isSynchronous = true;
  #isWrappedWhole = false;
  #hasResults = false;
  #lazyMethod: string | null = null;
  #sharedRow: string | null = null;
  #runsAtTimeLimit: number | null = null;

  constructor(expectations: Expectations) {
    this.#expectations = expectations;
  }

  /** Records that the time limit ended the search after few runs. */
  recordTimeLimit(runs: number): void {
    this.#runsAtTimeLimit = runs;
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
    this.#hasWaited ||= run.trace.some(({ turn }) => turn.kind !== 'call');
    this.#isSynchronous &&= run.isSynchronous;
    this.#isWrappedWhole ||= run.isSerialized;
    this.#sharedRow ??= run.sharedRow;
    this.#counter.addHistory(this.#observe(run));
    for (const [method, reference] of run.skipped)
      if (!this.#causes.has(method))
        this.#causes.set(
          method,
          `is always skipped, because ${formatReference(reference)} has no value. Check the path in \`resultOf\`, and that ${reference.$result} succeeds.`,
        );
    for (const [name, applied] of run.faults) this.#counter.addFault(name, applied);
  }

  get evidence(): Evidence {
    const { evidence } = this.#counter;
    const expected = Object.fromEntries(this.#expectations.methods.map((method) => [method, 0]));
    return { ...evidence, completedByType: { ...expected, ...evidence.completedByType } };
  }

  /** Returns why a pass would be inconclusive, each reason with its remedy. */
  gaps(): string[] {
    if (this.unrepeatedFailure !== null)
      return [
        `a failure did not recur when its run was replayed: ${this.unrepeatedFailure}\nCheck that \`reset\` restores all state, and that no other program or test uses the same data.`,
      ];
    const gaps = evidenceGaps(this.evidence).filter(
      ({ kind }) => kind !== 'no-overlap' || !this.#isSynchronous,
    );
    if (gaps.length > 0 && this.#undecidedCount > 0)
      return [
        `${this.#undecidedCount} runs had too many overlapping calls to check. ${TOO_MANY_ORDERS}`,
      ];
    if (gaps.length === 0 && this.lateMethod !== null)
      return [
        `${this.lateMethod} returned after its run had ended, so its result was not checked. ${WRAP_DEPENDENCIES}`,
      ];
    if (this.#lazyMethod !== null && this.#expectations.comparesResults)
      return [
        `${this.#lazyMethod} returns an iterator or stream, whose items were not checked. ${RETURN_DATA_HINT}`,
      ];
    if (this.#sharedRow !== null && this.evidence.overlaps > 0)
      return [
        `clients share the instance that they pass to ${this.#sharedRow}, which hides lost updates. \`slow()\` cannot copy it, so make the store return a new instance for each read.`,
      ];
    return [
      ...gaps.map((gap) => `${gap.reason}. ${this.#remedy(gap)}`),
      ...[...this.#expectations.unusedServices].map(
        (name) =>
          `no call sent a request to the service ${name}. Check that the application uses the listed address. Native drivers, worker threads and synchronous file functions cannot be scheduled.`,
      ),
    ];
  }

  /** Returns a warning about a pass with weak evidence, or null. */
  weakEvidenceWarning(inMemory: boolean, hasComparedData: boolean): string | null {
    if (this.#undecidedCount > 0) {
      return `race: no failure was found, but ${this.#undecidedCount} runs had too many overlapping calls to check. ${TOO_MANY_ORDERS}`;
    }
    if (this.#runsAtTimeLimit !== null) {
      return `race: no failure was found, but the default time limit allowed only ${this.#runsAtTimeLimit} runs with a schedule. Set \`runs\` to remove the time limit.`;
    }
    if (!this.#hasResults && !hasComparedData && this.#expectations.comparesResults) {
      return 'race: no call returned data to compare, so only errors and deadlocks could be found. To check the state, add a method that reads it to `calls` or `then`.';
    }
    if (this.#hasWaited || inMemory) return null;
    return 'race: no failure was found, but the object used no `slow()` dependency or timer, so only the start order of calls was varied. Wrap its asynchronous dependencies in `slow()`: `object: (slow) => new Cache(slow(database))`. If it has none, set `inMemory: true`.';
  }

  #observe({ history, isSerialized, trace, tracePositions }: Run): ObservedCall[] {
    // A call that responds first and writes afterwards overlaps others until its last message.
    const endOf = (id: string, completeIndex: number | null): number | null => {
      if (completeIndex === null) return null;
      const step = trace.findLastIndex(({ turn }) => turn.owner === id && turn.of !== '');
      return Math.max(
        completeIndex,
        tracePositions.findLastIndex((position) => position <= step),
      );
    };
    const calls = pairEvents(history).filter(({ input }) => !isSetup(input.plannedCall));
    return calls.map(({ input, invokeIndex, completeIndex, outcome }) => {
      const { id, client, call } = input.plannedCall;
      const [type] = call;
      const error = completeIndex === null ? undefined : history[completeIndex]?.note;
      const output = completeIndex === null ? undefined : history[completeIndex]?.output;
      this.#hasResults ||= !isBlank(output);
      if (isLazy(output)) this.#lazyMethod ??= type;
      const hasCrashed =
        outcome === 'ok' &&
        error !== undefined &&
        (!this.#expectations.acceptsErrors || PROGRAMMING_ERROR.test(error));
      if (hasCrashed)
        this.#causes.set(
          type,
          `${error.startsWith('HTTP') ? 'returns' : 'throws'} ${error}. Check the setup in \`object\` and the arguments in \`calls\`.`,
        );
      else if (outcome !== 'ok' && !this.#causes.has(type)) this.#causes.set(type, CAUSES[outcome]);
      return {
        type,
        // The final calls follow all others, so they do not add a concurrent client.
        process: (client === FINAL_CLIENT ? clientLetter(0) : client).charCodeAt(0),
        call: invokeIndex,
        return: isSerialized ? invokeIndex : endOf(id, completeIndex),
        outcome: hasCrashed ? 'crashed' : outcome === 'ok' ? 'completed' : 'incomplete',
      };
    });
  }

  #remedy({ kind, names }: EvidenceGap): string {
    const exhaustiveRemedy = this.#expectations.isExhaustive
      ? 'Remove `exhaustive`, which runs one event at a time and injects no faults.'
      : null;
    switch (kind) {
      case 'no-calls':
        return 'Set `runs` to at least 1, or list calls in `exhaustive`.';
      case 'all-crashed':
      case 'never-completed': {
        const [first = ''] = names;
        const method = names.find((name) => this.#causes.has(name)) ?? first;
        return `${method} ${this.#causes.get(method) ?? 'was never called. Raise `runs`.'}`;
      }
      case 'no-overlap':
        return this.#isWrappedWhole
          ? 'The whole object is wrapped in `slow()`, so each call ran alone. Wrap only its dependencies.'
          : (exhaustiveRemedy ?? WRAP_DEPENDENCIES);
      case 'fault-not-applied':
        return (
          exhaustiveRemedy ??
          '`fails` affects only methods that return a promise. Call one, or remove `fails`.'
        );
    }
  }
}

const CAUSES = {
  open: `never returns. ${WRAP_DEPENDENCIES}`,
  fail: 'is always rejected. Narrow `mayRefuse`, or check the setup in `object`.',
  info: 'always fails after an injected fault. Raise `runs`, or remove `fails`.',
} as const;
