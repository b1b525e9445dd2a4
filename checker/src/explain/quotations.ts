/** Finds out which operations the sentences of an explanation quote. */

import { item } from '../base/ints.ts';
import type { Operation } from '../history.ts';

export interface Quotations<I, O> {
  /** Formats an operation, and remembers the text. */
  readonly describe: (operation: Operation<I, O>) => string;
  /** Returns the IDs of the operations whose text occurs in `sentences`, in call order. */
  quotedIn(sentences: readonly string[]): number[];
}

/** `ids` lists the operations of the partition in call order. */
export function newQuotations<I, O>(
  operations: readonly Operation<I, O>[],
  ids: readonly number[],
  format: (operation: Operation<I, O>) => string,
): Quotations<I, O> {
  const described = new Map<string, Operation<I, O>>();
  return {
    describe(operation) {
      const text = format(operation);
      described.set(text, operation);
      return text;
    },
    quotedIn(sentences) {
      const whole = sentences.join('\n');
      const quoted = [...described].filter(([text]) => whole.includes(text));
      // A classifier receives copies of the operations, some of them without their result.
      return ids.filter((id) => {
        const { process, input, call } = item(operations, id);
        return quoted.some(
          ([, copy]) => copy.process === process && copy.input === input && copy.call === call,
        );
      });
    },
  };
}
