/**
 * Entry point of `porcupine-ts/vitest`. Importing it registers the `toBeLinearizable` matcher.
 *
 * @example
 * ```ts
 * import 'porcupine-ts/vitest';
 * expect(recorder.history).toBeLinearizable(kvModel);
 * ```
 *
 * @module
 */

import { expect } from 'vitest';
import {
  checkOperations,
  evidenceOfEvents,
  evidenceOfOperations,
  explain,
  operationsOf,
} from '../index.ts';
import { assertKnownOptions, EXPLAIN_OPTIONS, formatOperation } from '../internal/index.ts';
import type { ExplainOptions, Explanation, History, Model, Operation } from '../index.ts';

/** The options of `toBeLinearizable`. */
interface MatcherOptions<I> extends ExplainOptions<I> {
  /**
   * How much a linearizable history must show. With `true`, every operation type must complete and
   * calls must overlap. With `false`, any history passes. Default: it fails if no result was checked.
   */
  readonly strict?: boolean;
}

interface MatcherResult {
  readonly pass: boolean;
  message(): string;
}

declare global {
  // Extend Chai's interface, which every vitest version builds on. The type parameters of vitest's
  // own interfaces differ between versions.
  namespace Chai {
    interface Assertion {
      /**
       * Passes if the history, an array of events or timestamped operations, is linearizable. The
       * failure message explains the violation. An `unknown` verdict fails the assertion, with or
       * without `.not`.
       */
      toBeLinearizable<S, I, O>(model: Model<S, I, O>, options?: MatcherOptions<I>): void;
    }
  }
}

/** The maximum number of conflicting operations listed in a failure message. */
const MAX_LISTED_OPERATIONS = 20;

expect.extend({ toBeLinearizable });

function toBeLinearizable<S, I, O>(
  this: { readonly isNot: boolean },
  received: unknown,
  model: Model<S, I, O>,
  matcherOptions: MatcherOptions<I> = {},
): MatcherResult {
  assertKnownOptions('toBeLinearizable', matcherOptions, [...EXPLAIN_OPTIONS, 'strict']);
  const { strict, ...options } = matcherOptions;
  const { result: knownResult, failed, formatTime: _, ...limits } = options;
  const operations = toOperations<I, O>(received);
  const result = knownResult ?? checkOperations(model, operations, limits);
  if (result.verdict === 'linearizable' && !this.isNot && strict !== false) {
    const { evidence, warnings } =
      received === operations
        ? evidenceOfOperations(operations, failed)
        : evidenceOfEvents(received as History<I, O>);
    const hasResult = operations.some(
      (each) => each.return !== null && (each.output ?? null) !== null,
    );
    // Without a result, the operations that never completed may be the only ones with one.
    const isUnchecked =
      evidence.completed === 0 ||
      (!hasResult && Object.values(evidence.completedByType).includes(0));
    if (warnings.length > 0 && (strict || isUnchecked)) {
      const lines = [...warnings, 'Set { strict: false } to accept this.'];
      return { pass: false, message: () => lines.join('\n') };
    }
  }
  // Compute the explanation only if vitest requests the message.
  const message = (): string =>
    formatExplanation(model, operations, explain(model, operations, { ...options, result }));
  if (result.verdict === 'unknown') return { pass: this.isNot, message };
  return { pass: result.verdict === 'linearizable', message };
}

/** Throws a TypeError for anything but an array of events or operations. */
function toOperations<I, O>(received: unknown): readonly Operation<I, O>[] {
  if (!Array.isArray(received)) {
    throw new TypeError('toBeLinearizable expects a history: an array of events or operations');
  }
  const isEvents = received.some((entry: object) => 'type' in entry);
  return isEvents
    ? operationsOf(received as unknown as History<I, O>)
    : (received as unknown as readonly Operation<I, O>[]);
}

function formatExplanation<S, I, O>(
  model: Model<S, I, O>,
  operations: readonly Operation<I, O>[],
  explanation: Explanation,
): string {
  const { sentences } = explanation;
  switch (explanation.verdict) {
    case 'linearizable':
      return ['expected a violation, but the history is linearizable', ...sentences].join('\n');
    case 'unknown':
      return ['could not determine whether the history is linearizable', ...sentences].join('\n');
    case 'violation': {
      const listed = explanation.conflict.slice(0, MAX_LISTED_OPERATIONS).flatMap((id) => {
        const operation = operations[id];
        return operation === undefined ? [] : [`  ${formatOperation(model, operation, String)}`];
      });
      const omittedCount = explanation.conflict.length - listed.length;
      if (omittedCount > 0) listed.push(`  and ${omittedCount} more`);
      const { anomaly } = explanation;
      const name = anomaly === 'non-linearizable' ? '' : `: ${anomaly.replaceAll('-', ' ')}`;
      const heading = `not linearizable${name}`;
      return [heading, ...sentences, 'Conflicting operations:', ...listed].join('\n');
    }
  }
}
