/**
 * Tests reducing violations to cores (minimal violating subsets), with large histories, limits and
 * certificates.
 */

import { describe, expect, it, vi } from 'vitest';
import { checkOperations, explain, models } from '../../src/index.ts';
import { minimalCore } from '../../src/explain/core.ts';
import type { Model, Operation, RegisterInput } from '../../src/index.ts';
import type { RegisterOutput } from '../../src/models/register.ts';
import { relax } from './verify-explanations.ts';

type RegisterOperation = Operation<RegisterInput, RegisterOutput>;

/** Builds unique writes, each followed by a read that overlaps the next write. */
function writesAndReads(count: number): RegisterOperation[] {
  return Array.from({ length: count }, (_, index): RegisterOperation[] => {
    const call = 4 * index;
    const value = index + 1;
    return [
      { process: 0, input: { kind: 'write', value }, output: null, call, return: call + 1 },
      { process: 1, input: { kind: 'read' }, output: value, call: call + 2, return: call + 5 },
    ];
  }).flat();
}

function withStaleRead(count: number): RegisterOperation[] {
  const end = 4 * count + 10;
  const stale = { process: 2, input: { kind: 'read' } as const, output: count - 2 };
  return [...writesAndReads(count), { ...stale, call: end, return: end + 1 }];
}

/** Returns a signal that becomes aborted after it has been polled `polls` times. */
function abortedAfter(polls: number): { readonly aborted: boolean } {
  let remaining = polls;
  return {
    get aborted() {
      return remaining-- <= 0;
    },
  };
}

function withoutMonitor<S, I, O>({ monitor: _, ...model }: Model<S, I, O>): Model<S, I, O> {
  return model;
}

function expectCore<S, I, O>(
  model: Model<S, I, O>,
  operations: readonly Operation<I, O>[],
  core: readonly number[],
): void {
  const kept = operations.map((operation, id) =>
    core.includes(id) ? operation : relax(operation),
  );
  expect(checkOperations(model, kept).verdict).toBe('violation');
  for (const id of core) {
    const reduced = kept.map((operation, other) => (other === id ? relax(operation) : operation));
    expect(checkOperations(model, reduced).verdict).toBe('linearizable');
  }
}

describe('core minimization', () => {
  it(
    'derives the core of a large history from its certificate without searching',
    { tags: 'slow' },
    () => {
      const operations = withStaleRead(10_000);
      const result = minimalCore(models.register, operations);
      expect(result).toMatchObject({ minimal: true, states: 0 });
      expect(result.core).toHaveLength(3);
      expect(result.core).toContain(operations.length - 1);
      expectCore(models.register, operations, result.core);
    },
  );

  it('finds a minimal core by search when the model has no monitor', () => {
    const operations = withStaleRead(100);
    const model = withoutMonitor(models.register);
    const { core, minimal } = minimalCore(model, operations);
    expect(minimal).toBe(true);
    expect(core.length).toBeLessThanOrEqual(3);
    expectCore(model, operations, core);
  });

  it('excludes operations after the first violation', () => {
    const operations = [...withStaleRead(20), ...withStaleRead(20)].map(
      (operation, index): RegisterOperation =>
        index <= 40 || operation.return === null
          ? operation
          : { ...operation, call: operation.call + 200, return: operation.return + 200 },
    );
    const model = withoutMonitor(models.register);
    const { core } = minimalCore(model, operations);
    expect(Math.max(...core)).toBeLessThanOrEqual(40);
  });

  it('returns a core that is still a violation under any state limit', () => {
    const model = withoutMonitor(models.register);
    const operations = withStaleRead(12);
    const { states } = checkOperations(model, operations);
    for (let maxStates = states + 1; maxStates < 40 * states; maxStates += states) {
      const { core } = minimalCore(model, operations, { maxStates });
      const kept = operations.map((operation, id) =>
        core.includes(id) ? operation : relax(operation),
      );
      expect(checkOperations(model, kept).verdict).toBe('violation');
    }
  });

  it.each([
    [models.register, 40],
    [withoutMonitor(models.register), 12],
  ])(
    'returns a violating core and an anomaly name whenever minimization is aborted',
    { tags: 'slow' },
    (model, count) => {
      const operations = withStaleRead(count);
      const minimalFlags = new Set<boolean>();
      for (let polls = 1; polls < 200; polls += 2) {
        const result = explain(model, operations, { signal: abortedAfter(polls) });
        if (result.verdict !== 'violation') continue;
        minimalFlags.add(result.minimal);
        expect(result.anomaly).toMatch(/stale-read|non-monotonic-reads/);
        const kept = operations.map((operation, id) =>
          result.core.includes(id) ? operation : relax(operation),
        );
        expect(checkOperations(model, kept).verdict).toBe('violation');
      }
      expect(minimalFlags).toEqual(new Set([false, true]));
    },
  );

  it('stops minimizing at maxStates and still names the anomaly', () => {
    const model = withoutMonitor(models.register);
    const operations = withStaleRead(300);
    const { states } = checkOperations(model, operations);
    const result = explain(model, operations, { maxStates: states + 5 });
    expect(result).toMatchObject({ verdict: 'violation', minimal: false });
    expect(result).not.toMatchObject({ anomaly: 'non-linearizable' });
    expect(result.states).toBeLessThanOrEqual(states + 5);
  });

  it('stops minimizing at maxMs', () => {
    let now = 0;
    const clock = vi.spyOn(performance, 'now').mockImplementation(() => now++);
    const maxMs = 30;
    const result = explain(withoutMonitor(models.register), withStaleRead(12), { maxMs });
    clock.mockRestore();
    expect(result).toMatchObject({ verdict: 'violation', minimal: false });
    expect(now).toBeLessThan(2 * maxMs);
  });

  it('returns unknown when maxMs is 0', () => {
    const result = explain(withoutMonitor(models.register), withStaleRead(2_000), { maxMs: 0 });
    expect(result.verdict).toBe('unknown');
  });

  it('takes the core from a single partition', () => {
    const operation = (element: number, output: boolean, call: number) => {
      const input = { kind: 'contains', element } as const;
      return { process: call, input, output, call, return: call + 1 };
    };
    const operations = [operation(1, false, 0), operation(2, true, 2), operation(3, false, 4)];
    expect(minimalCore(models.set, operations)).toMatchObject({ core: [1], minimal: true });
  });
});
