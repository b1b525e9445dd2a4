// Examines an object between events: its state, and its progress after the faults have ended.

import type { World } from 'linlab/porcupine/internal/race';
import type { Operations } from '../../lab/run/operations.ts';
import type { RunFailure } from '../../lab/run/outcome.ts';
import type { Scenario } from '../../lab/scenario/scenario.ts';
import { formatOperationCall } from '../definition.ts';
import type { ClientDriver } from '../shared/clients.ts';
import type { NamedState } from '../shared/state-table.ts';
import { StateChecks } from '../shared/state-checks.ts';
import { finalReadsFor, operationsIn, progressWritesFor, runProbes } from '../shared/probes.ts';
import type { Triggers } from '../shared/triggers.ts';
import type { AnyObject } from './definition.ts';
import type { LatencySchedule } from './latency.ts';
import { types } from 'node:util';

const COPIED_CLASSES = /^(Object|Array|Map|Set|RegExp|ArrayBuffer|DataView|TypedArray)$/;

/** Throws for an instance of a class with getters, because they would be `undefined` in a copy. */
function rejectGetters(value: unknown, seen: Set<unknown>): void {
  if (typeof value !== 'object' || value === null || seen.has(value) || ArrayBuffer.isView(value))
    return;
  seen.add(value);
  for (
    let type = Reflect.getPrototypeOf(value);
    type !== null;
    type = Reflect.getPrototypeOf(type)
  ) {
    const { name = '' } = Object(type.constructor) as { name?: string };
    if (COPIED_CLASSES.test(name)) break;
    const getter = Object.entries(Object.getOwnPropertyDescriptors(type)).find(
      ([, field]) => 'get' in field,
    );
    if (getter !== undefined)
      throw new Error(
        `a copy of ${name} loses getters such as \`${getter[0]}\`, so return their values instead`,
      );
  }
  const children = types.isMap(value) || types.isSet(value) ? [...value] : Object.values(value);
  for (const child of children) rejectGetters(child, seen);
}

export class StateObserver {
  readonly checks: StateChecks<[state: unknown, previous: unknown]>;
  readonly #snapshot: (() => unknown) | undefined;
  readonly #recordsChanges: boolean;
  #previous: unknown;

  constructor(subject: AnyObject, object: unknown, triggers: Triggers, recordsChanges: boolean) {
    this.checks = new StateChecks(subject, triggers);
    this.#snapshot = subject.state?.bind(null, object);
    this.#recordsChanges = recordsChanges;
  }

  observe({ nowMs, pending }: World): void {
    if (this.#snapshot === undefined || this.checks.error !== null) return;
    const previous = this.#previous;
    const pendingBefore = pending.length;
    let state: unknown;
    try {
      // The copy keeps its value when the object changes, so that it can serve as `previous`.
      const original = this.#snapshot();
      state = structuredClone(original);
      rejectGetters(original, new Set());
      if (pending.length > pendingBefore) throw new Error('it called a slow() dependency');
    } catch (error) {
      this.checks.error = `\`state\` must synchronously return plain data, maps or sets, and must not call a slow() dependency: ${String(error).slice(0, 200)}`;
      return;
    }
    this.#previous = state;
    if (this.#recordsChanges) this.checks.recordState(nowMs, 0, state);
    this.checks.check(nowMs, [state, previous], (show) => {
      const before = previous === undefined ? '' : `, and was ${show(previous)} before`;
      const rows: NamedState[] = previous === undefined ? [] : [['before', previous]];
      return { sentence: `the state is ${show(state)}${before}`, rows: [...rows, ['now', state]] };
    });
  }
}

/** Checks that a read and a write succeed in time once the clients have finished and all faults have ended. */
export class ProgressCheck {
  #deadlineMs = Infinity;
  #isFinished = false;
  #problem: string | null = null;
  readonly #scenario: Scenario;

  constructor(scenario: Scenario) {
    this.#scenario = scenario;
  }

  async run(
    driver: ClientDriver,
    operations: Operations,
    world: World,
    latency: LatencySchedule,
  ): Promise<void> {
    const { progressWithinMs } = this.#scenario;
    if (progressWithinMs === null) return;
    const healedMs = latency.heal(world.nowMs);
    this.#deadlineMs = healedMs + progressWithinMs;
    const probes = [
      ...finalReadsFor(operationsIn(this.#scenario), operations),
      ...progressWritesFor(operations),
    ];
    const failure = await runProbes(driver, probes, {
      nodes: 1,
      afterMs: healedMs - world.nowMs,
      shouldRetry: () => world.nowMs < this.#deadlineMs,
    });
    if (failure !== null)
      this.#problem = `${formatOperationCall(failure.operation)} failed: ${failure.note}`;
    this.#isFinished = failure === null && world.nowMs <= this.#deadlineMs;
  }

  failureAt(nowMs: number, { history }: ClientDriver): RunFailure | null {
    if (this.#isFinished || (this.#problem === null && nowMs <= this.#deadlineMs)) return null;
    const isWaiting = this.#problem === null && history.at(-1)?.type === 'invoke';
    const last = history.findLast(({ type }) => type === 'invoke')?.input;
    const call = last === undefined ? 'an operation' : formatOperationCall(last);
    const note = history.at(-1)?.note;
    const cause =
      this.#problem ??
      (isWaiting
        ? `${call} had not returned`
        : note === undefined
          ? 'the final reads and the write took too long in total'
          : `${call} failed: ${note}`);
    const detail = `the object had not recovered ${String(this.#scenario.progressWithinMs)} ms after all faults had ended: ${cause}`;
    return { kind: 'liveness', atMs: nowMs, detail };
  }
}
