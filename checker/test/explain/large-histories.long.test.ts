// @module-tag search
/**
 * Tests explanations of histories with so many writes that spreading them into a function call
 * would overflow the stack.
 */

import { expect, it } from 'vitest';
import type { CompletedOperation } from '../../src/history.ts';
import type { Model } from '../../src/index.ts';
import { explain, queue, register, stack } from '../../src/index.ts';

/**
 * Returns the anomaly in a sequential history of `before`, 130,000 copies of `repeated`, and
 * `after`.
 */
function anomalyOf<S, I, O>(
  model: Model<S, I, O>,
  [before, repeated, after]: readonly (readonly (readonly [I, O])[])[],
): string | undefined {
  const repetitions = Array.from({ length: 130_000 }, () => repeated ?? []).flat();
  const operations = [...(before ?? []), ...repetitions, ...(after ?? [])].map(
    ([input, output], nth): CompletedOperation<I, O> => ({
      process: 0,
      input,
      output,
      call: 2 * nth,
      return: 2 * nth + 1,
    }),
  );
  const explanation = explain(model, operations);
  return explanation.verdict === 'violation' ? explanation.anomaly : explanation.verdict;
}

it('explains a stale read after 130,000 identical writes', () => {
  const write = (value: string) => [{ kind: 'write', value }, null] as const;
  const calls = [[], [write('a')], [write('b'), [{ kind: 'read' }, 'a'] as const]];
  expect(anomalyOf(register({ initial: null }), calls)).toBe('stale-read');
});

it('explains a lost queue item after 130,000 identical enqueues', () => {
  const enqueue = (value: string) => [{ kind: 'enq', value }, null] as const;
  const calls = [[enqueue('b')], [enqueue('a')], [[{ kind: 'deq' }, 'a'] as const]];
  expect(anomalyOf(queue, calls)).toBe('lost-value');
});

it('explains an out-of-order pop after 130,000 identical pushes', () => {
  const push = (value: string) => [{ kind: 'push', value }, null] as const;
  const calls = [[], [push('a')], [push('b'), [{ kind: 'pop' }, 'a'] as const]];
  expect(anomalyOf(stack, calls)).toBe('wrong-order');
});
