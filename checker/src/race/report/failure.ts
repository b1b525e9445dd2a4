/**
 * Builds the error that `race()` throws for a failure: a headline, a sequence diagram and replay
 * instructions.
 */

import { inspect, isDeepStrictEqual } from 'node:util';
import type { Model, Operation } from '../../index.ts';
import { ILLEGAL, UNKNOWN, checkOperations } from '../../index.ts';
import type { SequenceDiagram } from '../../page/race-file.ts';
import type { Failure, Oracle } from '../oracle/check-run.ts';
import { TRIES_MAX, retryUntilCached, operationsFor, sortByReturn } from '../oracle/check-run.ts';
import { isThrown, formatDiagram } from './diagram.ts';
import { formatValue } from '../engine/format-value.ts';
import { FINAL_CLIENT, formatCall } from '../engine/plan.ts';
import type { Difference, IsAlike } from '../oracle/result-difference.ts';
import { adoptGenerated, findDifference } from '../oracle/result-difference.ts';
import type { Invocation, Run } from '../engine/run.ts';
import type { FailedRun } from '../outcome/shrink.ts';

/**
 * Thrown when `race()` finds a failure. Pass its `replay` property to `race()` to reproduce the
 * failure.
 */
export class RaceError extends Error {
  override readonly name = 'RaceError';
  /** The replay string, or null if the call arguments cannot be serialized. */
  readonly replay: string | null;
  /**
   * Deprecated alias of `replay`.
   * @deprecated
   */
  readonly again: string | null;

  constructor(message: string, replay: string | null) {
    super(message);
    this.replay = replay;
    this.again = replay;
  }
}

const describeClient = (id: string): string =>
  /^s\d/.test(id)
    ? 'the setup'
    : id.startsWith(FINAL_CLIENT)
      ? 'the final client'
      : `client ${id.charAt(0)}`;

const describeCall = ({ plannedCall }: Invocation): string =>
  `${describeClient(plannedCall.id)}'s ${formatCall(plannedCall.call)}`;

const describeOutput = (output: unknown): string =>
  isThrown(output) ? `throws ${output.throws}` : `returns ${formatValue(output)}`;

export async function formatHeadline<S, I>(
  oracle: Oracle<S, I>,
  { run, fault }: FailedRun,
  isAlike?: IsAlike,
): Promise<string> {
  switch (fault.kind) {
    case 'violation': {
      // Computing the expected results runs more user code. An error there must not hide the race.
      const expected = await retryUntilCached(
        () => describeExpected(oracle, run, isAlike),
        TRIES_MAX,
      ).catch(() => null);
      const violation = await retryUntilCached(() =>
        describeViolation(oracle, run, expected?.field),
      );
      return `not linearizable: ${violation}${expected?.text ?? ''}`;
    }
    case 'stuck':
      return describeHang(run, fault, 'no pending event can unblock it');
    case 'endless':
      return describeHang(run, fault, 'it was still running at the step limit');
    case 'uncaught':
      return `uncaught error: ${String(fault.error)}`;
    case 'data':
      return `not linearizable: no valid sequential order of these calls writes this data. ${String(fault.error)}`;
    case 'invariant':
      return `the invariant does not hold: ${String(fault.error)}`;
  }
}

function describeHang({ history }: Run, { eventIndex = 0 }: Failure, reason: string): string {
  const invocation = history[eventIndex]?.input;
  const subject = invocation === undefined ? 'a call' : describeCall(invocation);
  return `${subject} should return but never does: ${reason}.`;
}

/**
 * Describes the result that makes the history non-linearizable and, if possible, the earlier call
 * that it contradicts.
 */
function describeViolation<S, I>(
  { model, inputOf }: Oracle<S, I>,
  { history }: Run,
  field?: Difference | null,
): string {
  const operations = operationsFor(inputOf, history);
  const invocations = operationsFor((invocation) => invocation, history);
  const operation = invocations[findSuspect(model, operations)];
  if (operation === undefined || operation.return === null) {
    return 'no valid sequential order of these calls produces these results.';
  }
  const earlierCall = invocations.findLast((candidate, id) => {
    if (candidate.return === null || candidate.return > operation.call) return false;
    // Check whether the result would be valid if this earlier call had still been pending.
    const relaxed = operations.map((other, index) =>
      index === id ? { ...other, return: null } : other,
    );
    return checkOperations(model, relaxed).verdict === 'linearizable';
  });
  const conflict =
    earlierCall === undefined
      ? ', which is impossible in any valid sequential order of these calls'
      : ` although ${formatCall(earlierCall.input.plannedCall.call)} had already completed`;
  const outcome = field
    ? `returns {${field.path}: ${formatValue(field.actual)}, …}`
    : describeOutput(operation.output);
  return `${describeCall(operation.input)} ${outcome}${conflict}.`;
}

interface Expectation {
  /** A sentence with a leading space. */
  readonly text: string;
  readonly field?: Difference | null;
}

/** States the expected results, or returns null if they are unknown. With `isAlike`, long ones are reduced to one field. */
function describeExpected<S, I>(
  { model, inputOf, outputOf }: Oracle<S, I>,
  { history }: Run,
  isAlike: IsAlike | undefined,
): Expectation | null {
  if (outputOf === undefined) return null;
  const invocations = operationsFor((invocation) => invocation, history);
  const methodOf = (id: number): string => invocations[id]?.input.plannedCall.call[0] ?? '';
  const compare = (id: number, allowed: readonly unknown[], actual: unknown): Expectation => {
    const field =
      isAlike && ![actual, ...allowed].some(isThrown)
        ? findDifference(methodOf(id), allowed, actual, isAlike)
        : null;
    return {
      field,
      text: field
        ? `${field.path} to be ${formatMismatch(field.allowed, field.actual)}`
        : formatMismatch(allowed, actual),
    };
  };
  const operations = operationsFor(inputOf, history);
  const suspectIndex = findSuspect(model, operations);
  const suspect = operations[suspectIndex];
  if (suspect !== undefined && suspect.return !== null) {
    let allowed = findAllowedOutputs(model, outputOf, operations, suspectIndex);
    if (allowed.length === 0 && isAlike !== undefined) {
      const adopted = (state: S): unknown =>
        adoptGenerated(outputOf(state), suspect.output, (a, b) =>
          isAlike(methodOf(suspectIndex), a, b),
        );
      allowed = findAllowedOutputs(model, adopted, operations, suspectIndex);
    }
    const found = compare(suspectIndex, allowed, suspect.output);
    return allowed.length === 0 ? null : { ...found, text: ` Expected ${found.text}.` };
  }
  // Several results are wrong, so report the first mismatch in one valid order.
  let state = model.init();
  for (const id of sortByReturn(operations)) {
    const [operation, invocation] = [operations[id], invocations[id]];
    if (operation === undefined || operation.return === null || invocation === undefined) break;
    const next = model.step(state, operation.input, UNKNOWN);
    if (next === ILLEGAL) break;
    const checked = model.step(state, operation.input, operation.output);
    if (checked === ILLEGAL)
      return {
        text: ` With the calls in the order they returned, the first mismatch is ${describeCall(invocation.input)}: expected ${compare(id, [outputOf(next)], operation.output).text}.`,
      };
    state = checked;
  }
  return null;
}

/** Formats results as "2 or 3, but got 1". Prints them in full if their short forms look the same. */
function formatMismatch(allowed: readonly unknown[], actual: unknown): string {
  const isAmbiguous = new Set([...allowed, actual].map(formatValue)).size <= allowed.length;
  const format = (output: unknown): string => {
    if (isThrown(output)) return `an exception (${output.throws})`;
    return isAmbiguous
      ? inspect(output, { depth: null, compact: true, breakLength: Infinity, maxArrayLength: null })
      : formatValue(output);
  };
  return `${allowed.map(format).sort().join(' or ')}, but got ${format(actual)}`;
}

/** Returns every result of the suspect operation that would make the history linearizable. */
function findAllowedOutputs<S, I>(
  model: Model<S, I, unknown>,
  outputOf: (state: S) => unknown,
  operations: readonly Operation<I, unknown>[],
  suspectIndex: number,
): unknown[] {
  const candidates: unknown[] = [];
  // Rejecting the suspect everywhere makes the search visit every state in which it could run.
  isLinearizableWith(model, operations, suspectIndex, (state, input) => {
    const next = model.step(state, input, UNKNOWN);
    if (next !== ILLEGAL && !candidates.some((output) => isDeepStrictEqual(output, outputOf(next))))
      candidates.push(outputOf(next));
    return ILLEGAL;
  });
  return candidates.filter((output) =>
    isLinearizableWith(model, operations, suspectIndex, (state, input) =>
      model.step(state, input, output),
    ),
  );
}

/** Returns the index of the last operation whose result alone causes the violation, or -1. */
function findSuspect<S, I>(
  model: Model<S, I, unknown>,
  operations: readonly Operation<I, unknown>[],
): number {
  return operations.findLastIndex(
    (candidate, id) =>
      candidate.return !== null &&
      isLinearizableWith(model, operations, id, (state, input) =>
        model.step(state, input, UNKNOWN),
      ),
  );
}

/**
 * Returns whether the history is linearizable when `stepSuspect` replaces the model's step for the
 * operation at `suspectIndex`.
 */
function isLinearizableWith<S, I>(
  model: Model<S, I, unknown>,
  operations: readonly Operation<I, unknown>[],
  suspectIndex: number,
  stepSuspect: (state: S, input: I) => S | typeof ILLEGAL,
): boolean {
  interface TaggedInput {
    readonly input: I;
    readonly isSuspect: boolean;
  }
  const relaxed: Model<S, TaggedInput, unknown> = {
    name: model.name,
    init: () => model.init(),
    ...(model.equal !== undefined && { equal: model.equal.bind(model) }),
    ...(model.hash !== undefined && { hash: model.hash.bind(model) }),
    step: (state, { input, isSuspect }, output) =>
      isSuspect ? stepSuspect(state, input) : model.step(state, input, output),
  };
  const taggedOperations = operations.map((operation, id) => ({
    ...operation,
    input: { input: operation.input, isSuspect: id === suspectIndex },
  }));
  return checkOperations(relaxed, taggedOperations).verdict === 'linearizable';
}

export interface FailureReport {
  readonly headline: string;
  readonly cause: string | null;
  readonly diagram: SequenceDiagram;
  readonly replay: string | null;
  /** The file in which the failure was saved, or null if it was not saved. */
  readonly file: string | null;
  readonly seed: number;
  readonly notes: readonly string[];
}

export function createRaceError({
  headline,
  cause,
  diagram,
  replay,
  file,
  seed,
  notes,
}: FailureReport): RaceError {
  const replayHint =
    replay === null
      ? `To reproduce, add  seed: ${seed}  to this test (the call arguments cannot be saved)`
      : `To reproduce, add  replay: ${toStringLiteral(replay)}  to this test`;
  const savedFileHint =
    file === null
      ? ''
      : `, or commit the saved failure: ${file}\nview: npx porcupine-ts page ${file}`;
  const body =
    cause === null
      ? [formatDiagram(diagram), ...notes]
      : [cause, formatDiagram(diagram), notes.join('\n')];
  const parts = [headline, ...body, `${replayHint}${savedFileHint}`].filter((part) => part !== '');
  return new RaceError(parts.join('\n\n'), replay);
}

/** Formats text as a single-quoted string literal that can be pasted into a test. */
const toStringLiteral = (text: string): string =>
  `'${text.replaceAll('\\', '\\\\').replaceAll("'", "\\'").replaceAll('\n', '\\n')}'`;
