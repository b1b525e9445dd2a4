// Checks that an object works again after the faults. Each kind of operation whose last call has failed
// must succeed, unless the object also rejects it without any fault.

import { isDeepStrictEqual } from 'node:util';
import { pairEvents } from 'linlab/porcupine/internal';
import { formatDuration } from '../../base/numbers.ts';
import type { Operation, Operations } from '../../lab/run/operations.ts';
import type { RunFailure } from '../../lab/run/outcome.ts';
import { AT_STEP_LIMIT } from '../../lab/run/outcome.ts';
import type { PlannedOperation, Scenario } from '../../lab/scenario/scenario.ts';
import { FIRST_PROBE_PROCESS } from '../../lab/scenario/size.ts';
import { formatOperationCall } from '../definition.ts';
import type { CallOutcome, ClientDriver, ClientEvent } from '../shared/clients.ts';

const FIRST_PAUSE_MS = 100;

/** Numbers the `fresh()` values of these calls, apart from those of scenarios and other probes. */
const FIRST_VALUE = 95_000;

/** An argument that occurs among this many generated calls is not meant to be unique. */
const SAMPLES = 64;

const samples = new WeakMap<Operations, Map<string, readonly Operation[]>>();

function samplesOf(operations: Operations, kind: string): readonly Operation[] {
  const known = samples.get(operations) ?? new Map<string, readonly Operation[]>();
  const drawn =
    known.get(kind) ??
    Array.from({ length: SAMPLES }, (_, seed) => operations.draw(kind, seed, FIRST_VALUE - 1));
  samples.set(operations, known.set(kind, drawn));
  return drawn;
}

/**
 * Returns another call like `failed`. It keeps arguments such as the key, because only that key may be
 * stuck. It replaces values and IDs, which a model may expect to be unique.
 */
function callLike(operations: Operations, failed: Operation, nth: number): Operation {
  if (operations.isReadOnly(failed)) return failed;
  const others = samplesOf(operations, failed.kind);
  const kept = Object.entries(failed).filter(([name, value]) =>
    others.some((other) => isDeepStrictEqual(other[name], value)),
  );
  const drawn = operations.draw(failed.kind, SAMPLES + nth, FIRST_VALUE + nth);
  return { ...drawn, ...Object.fromEntries(kept) };
}

/** Returns the last call of each kind, if it has failed. */
export function lastFailedCalls(history: readonly ClientEvent[]): Operation[] {
  const last = new Map(pairEvents(history).map((call) => [call.input.kind, call]));
  return [...last.values()].flatMap(({ input, outcome }) => (outcome === 'ok' ? [] : [input]));
}

export class RecoveryCheck {
  /** The client's call whose kind has not succeeded again so far, or null. */
  awaited: Operation | null = null;
  readonly #driver: ClientDriver;
  readonly #operations: Operations;
  readonly #limitMs: number;
  #attempt: { readonly operation: Operation; readonly sentMs: number } | null = null;
  /** The error of the latest attempt, or null while it is pending. */
  #error: string | null = null;
  #count = 0;

  constructor(driver: ClientDriver, operations: Operations, limitMs: number) {
    this.#driver = driver;
    this.#operations = operations;
    this.#limitMs = limitMs;
  }

  /** Repeats one call after the other from `healedMs` on, and stops at the first that never succeeds. */
  start(failed: readonly Operation[], healedMs: number): void {
    const client = FIRST_PROBE_PROCESS;
    const operations = this.#attempts(failed, healedMs);
    void this.#driver.runLanes([{ client, node: 0, firstProcess: client, stride: 1, operations }]);
  }

  *#attempts(
    failed: readonly Operation[],
    healedMs: number,
  ): Generator<PlannedOperation, void, CallOutcome> {
    for (const call of failed) {
      this.awaited = call;
      const startMs = Math.max(healedMs, this.#driver.nowMs());
      const endMs = startMs + this.#limitMs;
      for (let sentMs = startMs; ;) {
        const operation = callLike(this.#operations, call, this.#count++);
        this.#attempt = { operation, sentMs };
        this.#error = null;
        const outcome = yield { afterMs: sentMs - this.#driver.nowMs(), operation };
        if (outcome.type === 'ok') break;
        this.#error = outcome.note;
        if (sentMs >= endMs) return;
        const nowMs = this.#driver.nowMs();
        sentMs = Math.max(nowMs, Math.min(endMs, 2 * nowMs - startMs + FIRST_PAUSE_MS));
      }
    }
    this.awaited = null;
    this.#attempt = null;
  }

  /** Whether the pending attempt has used up the whole limit. */
  get isOverdue(): boolean {
    return this.#driver.nowMs() - (this.#attempt?.sentMs ?? Infinity) > this.#limitMs;
  }

  /** Call this if the check has ended with `awaited` set. */
  get failure(): RunFailure {
    const call = formatOperationCall((this.#attempt?.operation ?? this.awaited) as Operation);
    const problem =
      this.#error === null
        ? `${call} never returned`
        : `${call} kept failing for ${formatDuration(this.#limitMs)}: ${this.#error.replace(/\.$/, '')}`;
    const detail = `the object never recovered after all faults had ended: ${problem}. It succeeds without faults. If it needs longer, change \`progressWithinMs\`. If it need not recover, set \`strict: false\``;
    return { kind: 'liveness', atMs: this.#driver.nowMs(), detail };
  }

  /** Call this if the step limit has ended the check. */
  get undecided(): string {
    return `${AT_STEP_LIMIT} before ${String(this.awaited?.kind)} succeeded again after the faults. Set \`progressWithinMs\` to the time that the object may need to recover`;
  }
}

/**
 * Returns the runs without faults in which every call of the stuck kind must succeed. An object may reject
 * it in some states, such as a held lock or a full queue, and a failed call may have led to that state or
 * not. The runs therefore try it after each of all calls, of the successful ones, and of its own kind.
 * Time may lead to such a state too, as with a session that expires, so one call follows a long pause.
 */
export function controlsFor(
  scenario: Scenario,
  history: readonly ClientEvent[],
  operations: Operations,
  stuck: Operation,
): Scenario[] {
  const calls = pairEvents(history);
  const successes = calls
    .filter(({ outcome }) => outcome === 'ok')
    .sort((left, right) => Number(left.completeIndex) - Number(right.completeIndex));
  const ownKind = calls.filter(({ input }) => input.kind === stuck.kind);
  const late = {
    afterMs: Math.ceil(history.at(-1)?.time ?? 0),
    operation: callLike(operations, stuck, 2 * history.length),
  };
  return [ownKind, calls, successes].map((sequence) => {
    const planned = sequence
      .flatMap(({ input }, nth) => [input, callLike(operations, stuck, history.length + nth)])
      .map((operation) => ({ afterMs: 0, operation }));
    if (sequence === ownKind) planned.push(late);
    const withoutFaults = { faults: [], noise: null, overrides: [], progressWithinMs: null };
    return { ...scenario, ...withoutFaults, clients: [{ operations: planned }] };
  });
}
