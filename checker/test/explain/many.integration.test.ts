/**
 * Reasons for histories in which one value was written more often than a function takes arguments.
 */

import { expect, it } from 'vitest';
import type { CompletedOperation, Model } from '../../src/index.ts';
import { explain, queue, register, stack } from '../../src/index.ts';

/** The anomaly in what one client did: `often` 130,000 times, and then the rest. */
function anomalyOf<S, I, O>(
  model: Model<S, I, O>,
  [before, often, after]: readonly (readonly (readonly [I, O])[])[],
): string | undefined {
  const many = Array.from({ length: 130_000 }, () => often ?? []).flat();
  const operations = [...(before ?? []), ...many, ...(after ?? [])].map(
    ([input, output], nth): CompletedOperation<I, O> => ({
      process: 0,
      input,
      output,
      call: 2 * nth,
      return: 2 * nth + 1,
    }),
  );
  const found = explain(model, operations);
  return found.verdict === 'violation' ? found.anomaly : found.verdict;
}

it('a read of what was overwritten', () => {
  const write = (value: string) => [{ kind: 'write', value }, null] as const;
  const calls = [[], [write('a')], [write('b'), [{ kind: 'read' }, 'a'] as const]];
  expect(anomalyOf(register({ initial: null }), calls)).toBe('stale-read');
});

it('an item that nobody gets', () => {
  const enqueue = (value: string) => [{ kind: 'enq', value }, null] as const;
  const calls = [[enqueue('b')], [enqueue('a')], [[{ kind: 'deq' }, 'a'] as const]];
  expect(anomalyOf(queue, calls)).toBe('lost-value');
});

it('an item from below another one', () => {
  const push = (value: string) => [{ kind: 'push', value }, null] as const;
  const calls = [[], [push('a')], [push('b'), [{ kind: 'pop' }, 'a'] as const]];
  expect(anomalyOf(stack, calls)).toBe('wrong-order');
});
