// Checks a user's invariants and coverage points against snapshots of the system's state, and records
// the snapshots for the report.

import { inspect, stripVTControlCharacters, types } from 'node:util';
import type { StateChange } from '../../lab/run/observations.ts';
import { NO_REPLICA } from '../../lab/run/observations.ts';
import type { RunFailure, RunOutcome } from '../../lab/run/outcome.ts';
import type { NamedState } from './state-table.ts';
import { entriesOf, tabulate } from './state-table.ts';
import type { Triggers } from './triggers.ts';
import { judgeUndefined } from './missing-verdict.ts';

/** A condition on the state. It can return a boolean, or use assertions and return nothing. */
export type Condition<Args extends unknown[]> = (...args: Args) => boolean | void;

export interface StateCheckOptions<Args extends unknown[]> {
  readonly invariants?: Readonly<Record<string, Condition<Args>>> | undefined;
  readonly sometimes?: Readonly<Record<string, RegExp | Condition<Args>>> | undefined;
}

const TEXT_MAX = 300;
/** The report shows only this many changes of state. */
const CHANGES_MAX = 5000;

function show(value: unknown): string {
  const text = inspect(value, { depth: 4, breakLength: Infinity, compact: true });
  return text.length > TEXT_MAX ? `${text.slice(0, TEXT_MAX)}…` : text;
}

const fieldsOf = (state: unknown): Map<string, string> =>
  new Map(entriesOf(state).map(([name, value]) => [name, show(value)]));

/** The states of a violation, as a sentence for its `detail` and as the rows of its table. */
interface StateDescription {
  readonly sentence: string;
  readonly rows: readonly NamedState[];
}

type DescribeStates = (show: (state: unknown) => string) => StateDescription;

export const toOneLine = (text: string): string =>
  stripVTControlCharacters(text).replace(/\s+/g, ' ').trim().slice(0, TEXT_MAX);

/**
 * Returns the message of a failed assertion on one line, or null for any other error. It recognizes
 * node:assert, Chai, Vitest and Jest, whose errors may come from another realm.
 */
export function assertionMessage(error: unknown): string | null {
  const { name, message, matcherResult } = Object(error) as Error & { matcherResult?: unknown };
  if (name !== 'AssertionError' && matcherResult === undefined) return null;
  return toOneLine(message);
}

/** The matchers of Chai and Vitest return their assertion when they pass. */
export const isPassingResult = (result: unknown): boolean =>
  result === undefined ||
  result === true ||
  ('__flags' in Object(result) && !types.isPromise(result));

export class StateChecks<Args extends unknown[]> {
  /** The first violated invariant, or null. */
  failure: RunFailure | null = null;
  /** The first mistake in the user's callbacks. It is not a violation, but it prevents a pass. */
  error: string | null = null;
  readonly #options: StateCheckOptions<Args>;
  readonly #triggers: Triggers;
  readonly #marks = new Map<string, number>();
  /** The coverage points whose conditions held at the last check. */
  readonly #holding = new Set<string>();
  /** The invariants that have returned `undefined`. */
  readonly #silent = new Map<string, Condition<Args>>();
  readonly #combinations = new Set<string>();
  readonly #fields = new Map<number, Map<string, string>>();
  readonly #changes: StateChange[] = [];

  constructor(options: StateCheckOptions<Args>, triggers: Triggers) {
    this.#options = options;
    this.#triggers = triggers;
  }

  /** Records a node's state for the report. */
  recordState(atMs: number, replica: number, state: unknown): void {
    const before = this.#fields.get(replica) ?? new Map<string, string>();
    const after = fieldsOf(state);
    this.#fields.set(replica, after);
    const changed = [...new Set([...before.keys(), ...after.keys()])].filter(
      (name) => before.get(name) !== after.get(name),
    );
    if (changed.length === 0 || this.#changes.length >= CHANGES_MAX) return;
    this.#changes.push({
      atMs,
      replica,
      fields: Object.fromEntries(changed.map((name) => [name, after.get(name) ?? null])),
    });
  }

  /** Evaluates every condition. `describe` formats the state for the message of a violation. */
  check(atMs: number, args: Args, describe: DescribeStates): void {
    const { invariants = {}, sometimes = {} } = this.#options;
    for (const [id, invariant] of Object.entries(invariants)) {
      const problem =
        this.failure === null ? this.#evaluate(`invariants["${id}"]`, invariant, args) : null;
      if (problem === undefined) this.#silent.set(id, invariant);
      if (typeof problem !== 'string') continue;
      const summary = `the invariant "${id}" is violated${problem === '' ? '' : ` (${problem})`}`;
      const { sentence, rows } = describe(show);
      this.failure = {
        kind: 'invariant',
        id: id as never,
        replica: NO_REPLICA,
        atMs,
        step: 0,
        detail: `${summary}: ${sentence}`,
        states: tabulate(summary, rows),
      };
    }
    for (const [mark, condition] of Object.entries(sometimes)) {
      if (typeof condition !== 'function') continue;
      if (this.#evaluate(`sometimes["${mark}"]`, condition, args) !== true)
        this.#holding.delete(mark);
      else if (!this.#holding.has(mark)) {
        this.#holding.add(mark);
        this.#reach(atMs, mark);
      }
    }
    this.#combinations.add([...this.#holding].sort().join(', '));
  }

  /** Counts the coverage points that match a line of a node's output. */
  checkLine(atMs: number, replica: number, line: string): void {
    for (const [mark, pattern] of Object.entries(this.#options.sometimes ?? {})) {
      if (typeof pattern !== 'function' && line.search(pattern) >= 0)
        this.#reach(atMs, mark, replica);
    }
  }

  #reach(atMs: number, mark: string, replica?: number): void {
    this.#marks.set(mark, (this.#marks.get(mark) ?? 0) + 1);
    this.#triggers.record(
      { event: 'marks', mark, ...(replica === undefined ? {} : { replica }) },
      atMs,
    );
  }

  /**
   * Returns true if a condition holds, a message if it does not, undefined if it returns nothing, and
   * null if it is broken.
   */
  #evaluate(
    name: string,
    condition: Condition<Args>,
    args: Args,
  ): true | string | null | undefined {
    try {
      const result: unknown = condition(...args);
      if (result === false) return '';
      if (result === undefined) return undefined;
      if (isPassingResult(result)) return true;
      if (types.isPromise(result)) result.catch(() => undefined);
      this.error ??= `${name} must return a boolean or nothing, but returned ${show(result)}`;
    } catch (error) {
      const message = assertionMessage(error);
      if (message !== null) return message;
      this.error ??= `${name} threw ${String(error)}. A condition must return a boolean or fail an assertion`;
    }
    return null;
  }

  /** Returns the parts of a run's outcome that come from these checks. */
  outcome(): Pick<RunOutcome, 'marks' | 'states' | 'stateChanges' | 'undecided'> {
    const hasConditions = Object.values(this.#options.sometimes ?? {}).some(
      (point) => typeof point === 'function',
    );
    return {
      marks: this.#marks as RunOutcome['marks'],
      states: hasConditions ? this.#combinations : null,
      ...(this.#changes.length === 0 ? {} : { stateChanges: this.#changes }),
      ...judgeUndefined('invariant', this.#silent),
      ...(this.error === null ? {} : { undecided: this.error }),
    };
  }
}
