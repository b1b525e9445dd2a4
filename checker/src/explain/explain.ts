/**
 * Explains a check result in plain text: why the history is not linearizable, or which order
 * linearizes it.
 */

import { assertKnownOptions, optionNames } from '../base/option-names.ts';
import { CHECK_OPTIONS } from '../check/budget.ts';
import { nowMs } from '../base/clock.ts';
import { item, maxOf } from '../base/ints.ts';
import { checkOperations } from '../check/check.ts';
import type { Operation, PendingOperation } from '../history.ts';
import { isInPartition } from '../model.ts';
import type { Model, PartitionKey } from '../model.ts';
import type { CheckOptions, Linearizable, Undecided, UnknownCause, Violation } from '../result.ts';
import { findCloseUp } from './close-up.ts';
import type { CloseUp } from './close-up.ts';
import { findCoreAmong, reduceViolation } from './core.ts';
import type { CoreOptions, CoreResult } from './core.ts';
import { formatOperation } from './format-operation.ts';
import type { TimeFormatOptions } from './format-operation.ts';
import { newQuotations } from './quotations.ts';
import type { Quotations } from './quotations.ts';
import { newWorkLimiter } from './view.ts';
import type { Anomaly, CoreOperation, CoreView } from './view.ts';

/** Options for `explain`. The limits apply to the check and the reduction combined. */
export interface ExplainOptions<I> extends CoreOptions, TimeFormatOptions {
  /**
   * Operations that were recorded as failed and must have had no effect. The explanation reports if
   * a value from one of them was observed. Default: `[]`.
   */
  readonly failed?: readonly PendingOperation<I>[];
}

/** The explanation of a history that is not linearizable. */
export interface ViolationExplained {
  readonly verdict: 'violation';
  /** Key of the violating partition, or `''` if the model is not partitioned. */
  readonly partition: PartitionKey;
  /**
   * The anomaly name, such as `stale-read`, or `non-linearizable` if no specific anomaly is proven.
   */
  readonly anomaly: string;
  /**
   * One to three sentences that state which operations conflict and why no other operation resolves
   * the conflict. An extra sentence is added if the core may not be minimal.
   */
  readonly sentences: readonly string[];
  /**
   * IDs of the operations to show beside `sentences`, in call order. They include every operation
   * of the history that the sentences quote.
   */
  readonly conflict: readonly number[];
  /** IDs of the completed operations that form a violation by themselves, in call order. */
  readonly core: readonly number[];
  /**
   * True if the core is verified to be minimal: treating any of its operations as pending removes
   * the violation. False if a limit or the built-in work budget stopped the reduction, so the core
   * may contain unnecessary operations.
   */
  readonly minimal: boolean;
  /**
   * A smaller alternative to a large or unclassified core: IDs of completed operations that
   * conflict, provided that every other operation took effect between its own call and return or
   * not at all. Every listed operation is needed. Null if the core is small and classified, or if
   * no smaller set was found.
   */
  readonly closeUp: readonly number[] | null;
  readonly states: number;
}

/** The explanation of a linearizable history. */
export interface LinearizableExplained {
  readonly verdict: 'linearizable';
  /** A heading followed by the first 20 operations in linearization order. */
  readonly sentences: readonly string[];
  /** Operation IDs in a valid linearization order. */
  readonly witness: readonly number[];
  readonly states: number;
}

/** The explanation of a check that stopped before reaching a verdict. */
export interface UndecidedExplained {
  readonly verdict: 'unknown';
  readonly cause: UnknownCause;
  readonly partition: PartitionKey;
  readonly sentences: readonly string[];
  readonly states: number;
}

/** The result of `explain`, discriminated by `verdict`. */
export type Explanation = ViolationExplained | LinearizableExplained | UndecidedExplained;

/** Maximum number of operations listed in an explanation. */
const MAX_LISTED = 20;

/**
 * A violating subset with at least this many operations is hard to read, so `findCloseUp` tries to
 * find a smaller one.
 */
const LARGE_CORE_SIZE = 9;

export const EXPLAIN_OPTIONS: readonly string[] = [
  ...CHECK_OPTIONS,
  ...optionNames<Omit<ExplainOptions<unknown>, keyof CheckOptions>>({
    result: true,
    failed: true,
    formatTime: true,
  }),
];

/**
 * Checks a history for linearizability and explains the result in plain text. Explaining can take a
 * few seconds. To get the verdict sooner, call `checkOperations` first and pass its return value as
 * `options.result`. Throws the same errors as `checkOperations`.
 *
 * @example
 * ```ts
 * const { verdict, sentences } = explain(registerModel, [
 *   { process: 0, input: { kind: 'write', value: 1 }, output: null, call: 0, return: 1 },
 *   { process: 1, input: { kind: 'read' }, output: null, call: 2, return: 3 },
 * ]);
 * console.log(verdict); // 'violation'
 * console.log(sentences.join('\n'));
 * ```
 */
export function explain<S, I, O>(
  model: Model<S, I, O>,
  operations: readonly Operation<I, O>[],
  options: ExplainOptions<I> = {},
): Explanation {
  assertKnownOptions('explain', options, EXPLAIN_OPTIONS);
  const { failed = [], formatTime = String, result: previousResult, ...limits } = options;
  const deadline = limits.maxMs === undefined ? undefined : nowMs() + limits.maxMs;
  const result = previousResult ?? checkOperations(model, operations, limits);
  const describe = (operation: Operation<I, O>): string =>
    formatOperation(model, operation, formatTime);
  switch (result.verdict) {
    case 'linearizable':
      return explainLinearizable(operations, result, describe);
    case 'unknown':
      return explainUndecided(result);
    case 'violation': {
      const reduction = reduceViolation(model, operations, result, limits, deadline);
      const quotations = newQuotations(operations, result.operations, describe);
      return explainViolation(
        { model, operations, violation: result, failed, ...quotations, limits, deadline },
        reduction,
      );
    }
  }
}

type DescribeOperation<I, O> = (operation: Operation<I, O>) => string;

function explainLinearizable<I, O>(
  operations: readonly Operation<I, O>[],
  { witness, states }: Linearizable,
  describe: DescribeOperation<I, O>,
): LinearizableExplained {
  const lines = witness
    .slice(0, MAX_LISTED)
    .map((id, index) => `${index + 1}. ${describe(item(operations, id))}`);
  const omitted = witness.length - lines.length;
  const sentences = [
    'Every operation appears to take effect atomically between its call and its return, in this order:',
    ...lines,
    ...(omitted > 0 ? [`and ${omitted} more.`] : []),
  ];
  return { verdict: 'linearizable', sentences, witness, states };
}

function explainUndecided({ cause, partition, states, explained }: Undecided): UndecidedExplained {
  const partitionLabel = partition === '' ? '' : ` of ${JSON.stringify(partition)}`;
  const progress =
    explained === undefined
      ? 'the result is inconclusive'
      : `a valid order explains the first ${explained} responses, but the rest are unverified`;
  const text = `The check${partitionLabel} stopped after ${states} states (${cause}): ${progress}.`;
  return { verdict: 'unknown', cause, partition, sentences: [text], states };
}

interface ViolationContext<S, I, O> extends Quotations<I, O> {
  readonly model: Model<S, I, O>;
  readonly operations: readonly Operation<I, O>[];
  readonly violation: Violation;
  readonly failed: readonly PendingOperation<I>[];
  readonly limits: CheckOptions;
  readonly deadline: number | undefined;
}

/** An anomaly, with a core and the operations that show it. */
interface Diagnosis extends Anomaly, CoreResult {
  readonly isClassified: boolean;
  /** The operations that take part in this violation. A history may have several violations. */
  readonly involved: readonly number[];
}

function diagnose<S, I, O>(context: ViolationContext<S, I, O>, reduction: CoreResult): Diagnosis {
  const { model, operations, violation, limits, deadline } = context;
  const { core, minimal, states } = reduction;
  const view = viewOf(context, core);
  const ofCore = model.classify?.(view);
  if (ofCore !== undefined) return { ...ofCore, ...reduction, isClassified: true, involved: core };
  const ofPartition = classifyWholePartition(context, view);
  if (ofPartition === undefined) {
    const generic = describeUnclassified(view, minimal);
    return { ...generic, ...reduction, isClassified: false, involved: core };
  }
  // The classifier may have found another violation than the reduction did.
  const quoted = context.quotedIn(ofPartition.sentences);
  const isInCore = new Set(core);
  if (minimal && quoted.every((id) => isInCore.has(id)))
    return { ...ofPartition, ...reduction, isClassified: true, involved: core };
  const ownCore = findCoreAmong(
    quoted,
    model,
    operations,
    { ...violation, states },
    limits,
    deadline,
  );
  return { ...ofPartition, ...(ownCore ?? reduction), isClassified: true, involved: quoted };
}

function explainViolation<S, I, O>(
  context: ViolationContext<S, I, O>,
  reduction: CoreResult,
): ViolationExplained {
  const diagnosis = diagnose(context, reduction);
  const { anomaly, core, minimal, states, isClassified, involved } = diagnosis;
  const isSimple = isClassified && core.length < LARGE_CORE_SIZE;
  const closeUp = isSimple ? undefined : findSmallerCloseUp(context, diagnosis);
  const sentences = closeUp ? withCloseUp(context, diagnosis, closeUp) : diagnosis.sentences;
  const quoted = context.quotedIn(sentences);
  const isToldByQuotes = isClassified && quoted.length > 0 && involved.length > MAX_LISTED;
  const shown = new Set([...quoted, ...(closeUp?.core ?? (isToldByQuotes ? [] : involved))]);
  const conflict = context.violation.operations.filter((id) => shown.has(id));
  const limitNote = `Minimization stopped after ${states} states, so some of these operations may be irrelevant.`;
  return {
    verdict: 'violation',
    partition: context.violation.partition,
    anomaly,
    sentences: minimal ? sentences : [...sentences, limitNote],
    conflict: conflict.length > 0 ? conflict : core,
    core,
    minimal,
    closeUp: closeUp?.core ?? null,
    states: states + (closeUp?.states ?? 0),
  };
}

/** Returns the sentences of a diagnosis, so that they mention every operation of its close-up. */
function withCloseUp<S, I, O>(
  context: ViolationContext<S, I, O>,
  { sentences, isClassified }: Diagnosis,
  { core }: CloseUp,
): string[] {
  const own = describeCloseUp(viewOf(context, core), context.violation.operations.length);
  if (!isClassified) return own;
  const kept = sentences.slice(0, 2);
  const quoted = context.quotedIn(kept);
  return core.every((id) => quoted.includes(id)) ? kept : [...kept, ...own.slice(0, 1)];
}

/**
 * Uses the remaining state budget to look for a smaller set of conflicting operations than the one
 * already found. It must not show another violation than the one that has a name. See `findCloseUp`.
 */
function findSmallerCloseUp<S, I, O>(
  { model, operations, violation, limits, deadline }: ViolationContext<S, I, O>,
  { core, states, isClassified, involved }: Diagnosis,
): CloseUp | undefined {
  const { maxStates = Infinity } = limits;
  const remainingLimits = { ...limits, maxStates: Math.max(0, maxStates - states) };
  const closeUp = findCloseUp(model, operations, violation, remainingLimits, deadline);
  if (closeUp === undefined || closeUp.core.length >= core.length) return undefined;
  const returnOf = (id: number): number => item(operations, id).return ?? Infinity;
  const end = maxOf(closeUp.core.map(returnOf));
  const isSame = closeUp.core.some((id) => returnOf(id) === end && involved.includes(id));
  return isSame || !isClassified ? closeUp : undefined;
}

function describeCloseUp<I, O>({ core, tell }: CoreView<I, O>, count: number): string[] {
  const list = formatOperations(core, tell);
  if (core.length === count)
    return [`No order is consistent with the results and timing of ${list}.`];
  const isSingle = core.length === 1;
  return [
    `No order is consistent with ${list}, regardless of which other operations took effect ` +
      'between their calls and returns.',
    `A valid order would exist if ${isSingle ? 'that result' : 'any one of these results'} were unknown.`,
  ];
}

/** Builds the classifier's view of the violating partition, with `coreIds` as the core. */
function viewOf<S, I, O>(
  { model, operations, violation, failed, describe }: ViolationContext<S, I, O>,
  coreIds: readonly number[],
): CoreView<I, O> {
  const isCore = new Set(coreIds);
  const core = coreIds.flatMap((id): CoreOperation<I, O>[] => {
    const operation = item(operations, id);
    return operation.return === null ? [] : [{ ...operation, id }];
  });
  const others = violation.operations
    .filter((id) => !isCore.has(id))
    .map((id) => item(operations, id))
    .filter(({ input }) => model.isReadOnly?.(input) !== true)
    .map(({ process, input, call }) => ({ process, input, call, return: null }));
  const { partition } = violation;
  return {
    initial: model.init(),
    core,
    others,
    recorded: violation.operations.map((id) => item(operations, id)),
    failed: failed.filter(({ input }) => isInPartition(model, input, partition)),
    tell: describe,
    goOn: newWorkLimiter(),
  };
}

/**
 * Names the anomaly from all recorded results of the partition. This can succeed where the minimal
 * violating subset is too large to classify, because that subset ignores the results of the other
 * operations.
 */
function classifyWholePartition<S, I, O>(
  context: ViolationContext<S, I, O>,
  { core }: CoreView<I, O>,
): Anomaly | undefined {
  const { model, operations, violation } = context;
  const completed = violation.operations.filter((id) => item(operations, id).return !== null);
  if (completed.length === core.length) return undefined;
  return model.classify?.(viewOf(context, completed));
}

/** Returns a generic explanation that applies to every model. */
function describeUnclassified<I, O>({ core, tell }: CoreView<I, O>, isMinimal: boolean): Anomaly {
  const sentences = [
    `No order of these operations is consistent with their results and timing: ${formatOperations(core, tell)}.`,
    ...(isMinimal ? [`A valid order would exist if any one of these results were unknown.`] : []),
  ];
  return { anomaly: 'non-linearizable', sentences };
}

function formatOperations<I, O>(
  core: readonly CoreOperation<I, O>[],
  describe: CoreView<I, O>['tell'],
): string {
  const descriptions = core.slice(0, MAX_LISTED).map((operation) => describe(operation));
  const omitted = core.length - descriptions.length;
  return descriptions.join('; ') + (omitted > 0 ? `; and ${omitted} more` : '');
}
