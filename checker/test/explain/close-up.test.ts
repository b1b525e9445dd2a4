/**
 * Verifies close-ups against the oracle. A close-up is a minimal set of operations that is a
 * violation regardless of which other operations took effect within their intervals.
 */

import { describe, expect, it } from 'vitest';
import { findCloseUp } from '../../src/explain/close-up.ts';
import { checkOperations, explain, kvModel, models } from '../../src/index.ts';
import { formatOperation } from '../../src/explain/format-operation.ts';
import type { MutexInput, Operation, SetInput } from '../../src/index.ts';
import type { MutexOutput } from '../../src/models/mutex.ts';
import type { SetOutput } from '../../src/models/set.ts';
import { parseKv } from '../notation.ts';
import { isLinearizable } from '../oracle.ts';
import type { Sequential } from '../oracle.ts';
import { generateHistory } from '../trust/random.ts';
import { seededRandom } from '../../../test/support/seeded-random.ts';
import type { HasKind, Subject } from '../trust/subjects.ts';
import { subjects } from '../trust/subjects.ts';

const RUNS = 400;

interface TaggedInput<I> extends HasKind {
  readonly of: I;
  readonly isKept: boolean;
}

function subsets<T>(all: readonly T[]): T[][] {
  return all.reduce<T[][]>(
    (result, item) => [...result, ...result.map((subset) => [...subset, item])],
    [[]],
  );
}

/**
 * Returns whether a valid order exists if `kept` is as recorded and all other operations are
 * optional and may return anything.
 */
function hasOrder<S, I extends HasKind, O>(
  spec: Sequential<S, I, O>,
  partition: readonly Operation<I, O>[],
  kept: readonly Operation<I, O>[],
): boolean {
  const lenientSpec: Sequential<S, TaggedInput<I>, O> = {
    initial: spec.initial,
    apply: (state, { of }) => spec.apply(state, of),
    accepts: (expected, seen, { of, isKept }) =>
      !isKept || (spec.accepts?.(expected, seen, of) ?? expected === seen),
    ...(spec.key && { key: spec.key }),
  };
  const tagOperation = (operation: Operation<I, O>): Operation<TaggedInput<I>, O> => ({
    ...operation,
    input: { kind: operation.input.kind, of: operation.input, isKept: kept.includes(operation) },
  });
  const optional = partition.filter(
    (operation) => !kept.includes(operation) && operation.return !== null,
  );
  const pending = partition.filter((operation) => operation.return === null);
  return subsets(optional).some((subset) =>
    isLinearizable(lenientSpec, [...kept, ...pending, ...subset].map(tagOperation)),
  );
}

interface Tally {
  violation: number;
  smaller: number;
  pending: number;
}

function verifyCloseUps<S, T, I extends HasKind, O>(
  subject: Subject<S, T, I, O>,
  seed: number,
): Tally {
  const { model, spec, inputs } = subject;
  const tally: Tally = { violation: 0, smaller: 0, pending: 0 };
  const randomInt = seededRandom(seed);
  for (let run = 0; run < RUNS; run++) {
    const operations = generateHistory(
      spec,
      run % 2 === 0 ? inputs.few : inputs.unique,
      randomInt,
      8,
    );
    const result = checkOperations(model, operations);
    if (result.verdict !== 'violation') continue;
    const partition = result.operations.map((id) => operations[id] as Operation<I, O>);
    const closeUp = findCloseUp(model, operations, result, {}, undefined);
    if (closeUp === undefined) throw new Error('the violation has no close-up');
    const kept = closeUp.core.map((id) => operations[id] as Operation<I, O>);
    const details = JSON.stringify({ part: partition, kept });
    if (hasOrder(spec, partition, kept))
      throw new Error(`the close-up has a valid order: ${details}`);
    for (const operation of kept) {
      const rest = kept.filter((other) => other !== operation);
      if (rest.length > 0 && !hasOrder(spec, partition, rest))
        throw new Error(`the close-up is not minimal: ${details}`);
    }
    tally.violation++;
    if (partition.some((operation) => operation.return === null)) tally.pending++;
    if (kept.length < partition.length) tally.smaller++;
  }
  return tally;
}

describe('close-ups of random histories', { tags: 'slow' }, () => {
  it.each(subjects)(
    'every close-up of a $name history is a minimal violation',
    ({ visit: meet }) => {
      const tally = meet((subject) => verifyCloseUps(subject, 20261126));
      expect(tally.violation).toBeGreaterThan(RUNS / 10);
      expect(tally.pending).toBeGreaterThan(RUNS / 40);
      expect(tally.smaller).toBeGreaterThan(tally.violation / 2);
    },
  );
});

type MutexOperation = Operation<MutexInput, MutexOutput>;

/**
 * Builds `count` lock acquisitions without owners, as Knossos records them. The last one succeeds
 * although the previous holder never released the lock.
 */
function doubleAcquireHistory(count: number): MutexOperation[] {
  return Array.from({ length: count }, (_, index): MutexOperation[] => {
    const call = 10 * index;
    const acquire: MutexOperation = {
      process: index % 5,
      input: { kind: 'acquire', owner: null },
      output: true,
      call: call - 15,
      return: call + 5,
    };
    const release: MutexOperation = {
      process: index % 5,
      input: { kind: 'release', owner: null },
      output: true,
      call: call + 8,
      return: call + 9,
    };
    return index < count - 2 ? [acquire, release] : [acquire];
  }).flat();
}

const finalRead: Operation<SetInput, SetOutput> = {
  process: 1,
  input: { kind: 'contains', element: 1 },
  output: true,
  call: 1e6,
  return: 1e6,
};

/**
 * Builds a history that repeatedly adds and removes an element, then sees it after its final
 * removal.
 */
function addRemoveHistory(count: number): Operation<SetInput, SetOutput>[] {
  const changes = Array.from({ length: 2 * count }, (_, index): Operation<SetInput, SetOutput> => ({
    process: 0,
    input: { kind: index % 2 === 0 ? 'add' : 'remove', element: 1 },
    output: true,
    call: 2 * index,
    return: 2 * index + 1,
  }));
  return [...changes, finalRead];
}

describe('explanations of large cores', () => {
  it('finds a minimal core when the violation depends on every acquire', { tags: 'slow' }, () => {
    const operations = doubleAcquireHistory(60);
    const explanation = explain(models.mutex, operations);
    expect(explanation).toMatchObject({
      verdict: 'violation',
      anomaly: 'held-twice',
      minimal: true,
    });
    if (explanation.verdict !== 'violation') return;
    // Operations outside the core are treated as pending. If any acquire were left out, its release
    // could move between the last two acquires and make the history legal.
    expect(explanation.core).toHaveLength(60);
    const kept = operations.map((operation, id): MutexOperation => {
      const { process, input, call } = operation;
      return explanation.core.includes(id) ? operation : { process, input, call, return: null };
    });
    expect(checkOperations(models.mutex, kept).verdict).toBe('violation');
    for (const id of explanation.core) {
      const { process, input, call } = kept[id] as MutexOperation;
      const reduced = kept.with(id, { process, input, call, return: null });
      expect(checkOperations(models.mutex, reduced).verdict).toBe('linearizable');
    }
  });

  it('singles out the two conflicting operations from a core of at least 40', () => {
    const operations = addRemoveHistory(40);
    const explanation = explain(models.set, operations);
    if (explanation.verdict !== 'violation') throw new Error('expected a violation');
    // An add outside the core is treated as pending and could take effect after the last remove.
    // The core therefore needs every add.
    expect(explanation.core.length).toBeGreaterThanOrEqual(40);
    expect(explanation.closeUp).toEqual([operations.length - 2, operations.length - 1]);
    const descriptions = explanation.closeUp?.map((id) =>
      formatOperation(models.set, operations[id] ?? finalRead, String),
    );
    for (const text of descriptions ?? []) expect(explanation.sentences.join()).toContain(text);
  });

  it('does not narrow the core further when it is small and has a named anomaly', () => {
    const text = 'a: put x 1 [0,1]; a: put x 2 [2,3]; b: get x -> 1 [4,5]';
    expect(explain(kvModel, parseKv(text))).toMatchObject({ anomaly: 'stale-read', closeUp: null });
  });

  it('never searches more than maxStates states', { tags: 'slow' }, () => {
    const operations = doubleAcquireHistory(60);
    const { states } = checkOperations(models.mutex, operations);
    for (let maxStates = states + 1; maxStates < 100 * states; maxStates *= 2) {
      expect(explain(models.mutex, operations, { maxStates }).states).toBeLessThanOrEqual(
        maxStates,
      );
    }
  });
});
