/**
 * The door of `porcupine-ts/vitest`: a matcher for histories. Importing it is enough:
 *
 *   import 'porcupine-ts/vitest';
 *   expect(recorder.history).toBeLinearizable(kvModel);
 */

import { expect } from 'vitest';
import {
  checkOperations,
  evidenceOfEvents,
  evidenceOfOperations,
  explain,
  operationsOf,
  tellOperation,
} from '../index.ts';
import type { ExplainOptions, Explanation, History, Model, Operation } from '../index.ts';

interface MatcherOptions<I> extends ExplainOptions<I> {
  /** Handles a pass without evidence: true fails the test, false accepts it. The default warns. */
  readonly strict?: boolean;
}

interface Judged {
  readonly pass: boolean;
  message(): string;
}

declare global {
  // What vitest's assertions are made of in every version; its own interfaces change their parameters.
  namespace Chai {
    interface Assertion {
      /**
       * Passes when the history (events, or operations with stamps) is linearizable. The message of a
       * failure is the explanation; an undecided history fails too, negated or not.
       */
      toBeLinearizable<S, I, O>(model: Model<S, I, O>, options?: MatcherOptions<I>): void;
    }
  }
}

/** Operations of a core that a message lists. */
const LISTED_MAX = 20;

expect.extend({ toBeLinearizable });

function toBeLinearizable<S, I, O>(
  this: { readonly isNot: boolean },
  received: unknown,
  model: Model<S, I, O>,
  { strict, ...options }: MatcherOptions<I> = {},
): Judged {
  const operations = operationsIn<I, O>(received);
  const result = options.result ?? checkOperations(model, operations, options);
  if (result.verdict === 'linearizable' && !this.isNot && strict !== false) {
    const { warnings } =
      received === operations
        ? evidenceOfOperations(operations, options.failed)
        : evidenceOfEvents(received as History<I, O>);
    if (strict && warnings.length > 0) return { pass: false, message: () => warnings.join('\n') };
    for (const warning of warnings)
      console.warn(`toBeLinearizable: ${warning} Set { strict: false } to accept this.`);
  }
  // Reasons are looked for when somebody wants to read them.
  const message = (): string =>
    textOf(model, operations, explain(model, operations, { ...options, result }));
  if (result.verdict === 'unknown') return { pass: this.isNot, message };
  return { pass: result.verdict === 'linearizable', message };
}

/** Throws a TypeError for anything but an array of events or operations. */
function operationsIn<I, O>(received: unknown): readonly Operation<I, O>[] {
  if (!Array.isArray(received)) {
    throw new TypeError('toBeLinearizable wants a history: an array of events or of operations');
  }
  const isEvents = received.some((one: object) => 'type' in one);
  return isEvents
    ? operationsOf(received as unknown as History<I, O>)
    : (received as unknown as readonly Operation<I, O>[]);
}

function textOf<S, I, O>(
  model: Model<S, I, O>,
  operations: readonly Operation<I, O>[],
  explanation: Explanation,
): string {
  const { sentences } = explanation;
  switch (explanation.verdict) {
    case 'linearizable':
      return ['expected a violation, but the history is linearizable', ...sentences].join('\n');
    case 'unknown':
      return ['not known whether the history is linearizable', ...sentences].join('\n');
    case 'violation': {
      const core = explanation.core.slice(0, LISTED_MAX).flatMap((id) => {
        const operation = operations[id];
        return operation === undefined ? [] : [`  ${tellOperation(model, operation, String)}`];
      });
      const more = explanation.core.length - core.length;
      if (more > 0) core.push(`  and ${more} more`);
      const { anomaly } = explanation;
      const name = anomaly === 'non-linearizable' ? '' : `: ${anomaly.replaceAll('-', ' ')}`;
      const heading = `not linearizable${name}`;
      return [heading, ...sentences, 'These operations alone contradict each other:', ...core].join(
        '\n',
      );
    }
  }
}
