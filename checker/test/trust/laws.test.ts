/**
 * Metamorphic tests for every model: each transforms a history and compares the two verdicts, so no
 * oracle is needed.
 *
 * Source: the laws follow from the definition in Herlihy & Wing (1990), section 2.
 */

// @module-tag slow
// @module-tag sampled

import { describe, expect, it } from 'vitest';
import { checkOperations } from '../../src/index.ts';
import type { CompletedOperation } from '../../src/history.ts';
import type { Operation } from '../../src/index.ts';
import type { RandomInt } from '../inputs.ts';
import {
  truncateHistory,
  randomTimeMapping,
  makePending,
  renameData,
  shuffle,
  mapTimestamps,
  widenIntervals,
} from './transformations.ts';
import type { Renaming, Operations } from './transformations.ts';
import { generateHistory, generateSequentialHistory, shrinkHistory } from './random.ts';
import { seededRandom } from '../../../test/support/seeded-random.ts';
import { runs } from '../../../test/support/runs.ts';
import { subjects } from './subjects.ts';
import type { HasKind, Subject } from './subjects.ts';

const RUNS = runs(600);
const SEQUENCES = runs(300);
const LENGTH = 12;

/** A history transformation and the property that it preserves. */
interface Law {
  readonly name: string;
  /**
   * `verdict`: the verdict is unchanged. `linearizability`: a linearizable history stays
   * linearizable.
   */
  readonly preserves: 'verdict' | 'linearizability';
  transform<S, T, I extends HasKind, O>(
    subject: Subject<S, T, I, O>,
    operations: Operations<I, O>,
    randomInt: RandomInt,
  ): Operations<I, O>;
}

const renameKey: Renaming['key'] = (key) => `"${key}`;

const laws: readonly Law[] = [
  {
    name: 'renumbering processes preserves the verdict',
    preserves: 'verdict',
    transform: (_, operations, randomInt) => {
      const names = shuffle([...operations.keys()], randomInt);
      return operations.map((operation, id) => ({ ...operation, process: (names[id] ?? 0) + 5 }));
    },
  },
  {
    name: 'renaming keys and values preserves the verdict',
    preserves: 'verdict',
    transform: ({ rename, model }, operations) => {
      const hasKeys = model.name.endsWith('kv') || model.name === 'multi-register';
      const names: Renaming = { value: rename, key: hasKeys ? renameKey : (key) => key };
      return operations.map((operation) => renameOperation(operation, names));
    },
  },
  {
    name: 'rescaling timestamps without reordering them preserves the verdict',
    preserves: 'verdict',
    transform: (_, operations, randomInt) =>
      mapTimestamps(operations, randomTimeMapping(operations, randomInt)),
  },
  {
    name: 'shuffling the operation list preserves the verdict',
    preserves: 'verdict',
    transform: (_, operations, randomInt) => shuffle(operations, randomInt),
  },
  {
    name: 'changing outputs that the model ignores preserves the verdict',
    preserves: 'verdict',
    transform: ({ ignoredOutputKinds: mute }, operations, randomInt) =>
      operations.map((operation) => {
        if (operation.return === null || !mute.includes(operation.input.kind)) return operation;
        return {
          ...operation,
          output: [null, 'junk', true, 7][randomInt(4)] as typeof operation.output,
        };
      }),
  },
  {
    name: 'adding a pending operation preserves linearizability',
    preserves: 'linearizability',
    transform: ({ inputs, spec }, operations, randomInt) => {
      const input = inputs.unique(randomInt, 50, spec.initial);
      return [...operations, { process: 99, input, call: randomInt(3 * LENGTH), return: null }];
    },
  },
  {
    name: 'dropping a response preserves linearizability',
    preserves: 'linearizability',
    transform: (_, operations, randomInt) => {
      const id = randomInt(operations.length);
      return operations.map((operation, other) =>
        other === id ? makePending(operation) : operation,
      );
    },
  },
  {
    name: 'widening intervals preserves linearizability',
    preserves: 'linearizability',
    transform: (_, operations, randomInt) => widenIntervals(operations, randomInt),
  },
  {
    name: 'every prefix of a linearizable history is linearizable',
    preserves: 'linearizability',
    transform: (_, operations, randomInt) => truncateHistory(operations, randomInt(2 * LENGTH)),
  },
];

function renameOperation<I, O>(operation: Operation<I, O>, names: Renaming): Operation<I, O> {
  const input = renameData(operation.input, names);
  return operation.return === null
    ? { ...operation, input }
    : { ...operation, input, output: renameData(operation.output, names) };
}

/** Checks a law on random histories, and counts the verdicts of the original histories. */
function checkLaw<S, T, I extends HasKind, O>(
  law: Law,
  subject: Subject<S, T, I, O>,
): { readonly linearizable: number; readonly violation: number } {
  const tally = { linearizable: 0, violation: 0 };
  const { few, unique } = subject.inputs;
  for (let run = 0; run < RUNS; run++) {
    const operations = generateHistory(
      subject.spec,
      run % 2 === 0 ? few : unique,
      seededRandom(run),
      LENGTH,
    );
    const isBroken = (history: Operations<I, O>): boolean => {
      const before = checkOperations(subject.model, history).verdict;
      if (before === 'linearizable') tally.linearizable++;
      else tally.violation++;
      if (law.preserves === 'linearizability' && before !== 'linearizable') return false;
      const after = checkOperations(
        subject.model,
        law.transform(subject, history, seededRandom(run)),
      ).verdict;
      return after !== before;
    };
    if (!isBroken(operations)) continue;
    const shrunk = shrinkHistory(operations, (history) => history.length > 0 && isBroken(history));
    throw new Error(`${law.name}: ${JSON.stringify(shrunk)}, run ${run}`);
  }
  return tally;
}

describe.each(subjects)('$name', ({ visit: meet }) => {
  it.each(laws)('$name', (law) => {
    const tally = meet((subject) => checkLaw(law, subject));
    expect(tally.linearizable).toBeGreaterThan(RUNS * 0.15);
    expect(tally.violation).toBeGreaterThan(RUNS * 0.15);
  });

  it('any wrong result in a sequential history is a violation', () => {
    const corruptedCount = meet(checkCorruptedSequences);
    expect(corruptedCount).toBeGreaterThan(SEQUENCES / 3);
  });

  it('merging histories with disjoint keys gives a violation only if one of them has one', () => {
    meet(checkLocality);
  });
});

/**
 * Checks that one wrong result makes a sequential history a violation. Returns the number of
 * histories that could be corrupted.
 */
function checkCorruptedSequences<S, T, I extends HasKind, O>(subject: Subject<S, T, I, O>): number {
  let corruptedCount = 0;
  for (let run = 0; run < SEQUENCES; run++) {
    const randomInt = seededRandom(run);
    const { few, unique } = subject.inputs;
    const sequence = generateSequentialHistory(
      subject.spec,
      run % 2 === 0 ? few : unique,
      randomInt,
      24,
    );
    expect(checkOperations(subject.model, sequence).verdict).toBe('linearizable');
    const corruptedHistory = corruptOneResult(subject, sequence, randomInt);
    if (corruptedHistory === undefined) continue;
    corruptedCount++;
    expect(checkOperations(subject.model, corruptedHistory).verdict).toBe('violation');
  }
  return corruptedCount;
}

function corruptOneResult<S, T, I extends HasKind, O>(
  { spec, ignoredOutputKinds: mute }: Subject<S, T, I, O>,
  sequence: readonly CompletedOperation<I, O>[],
  randomInt: RandomInt,
): Operations<I, O> | undefined {
  const accepts = spec.accepts ?? ((expected: O, actual: O): boolean => expected === actual);
  for (const operation of shuffle(sequence, randomInt)) {
    if (mute.includes(operation.input.kind)) continue;
    const other = sequence.find(
      ({ input, output }) =>
        input.kind === operation.input.kind && !accepts(operation.output, output, operation.input),
    );
    if (other !== undefined) {
      return sequence.map((entry) =>
        entry === operation ? { ...operation, output: other.output } : entry,
      );
    }
  }
  return undefined;
}

/**
 * Checks that two histories with disjoint keys are linearizable together exactly when each one is.
 */
function checkLocality<S, T, I extends HasKind, O>(subject: Subject<S, T, I, O>): void {
  const { model, spec, inputs } = subject;
  const keyRenaming: Renaming = { value: (value) => value, key: renameKey };
  const isKeyed = model.name.endsWith('kv') || model.name === 'multi-register';
  const isSet = model.name === 'set';
  if (!isKeyed && !isSet) return;
  const names: Renaming = isSet
    ? { value: (value) => `far ${typeof value} ${value}`, key: keyRenaming.key }
    : keyRenaming;
  for (let run = 0; run < SEQUENCES; run++) {
    const randomInt = seededRandom(run);
    const firstHistory = generateHistory(spec, inputs.few, randomInt, 8);
    const secondHistory = generateHistory(spec, inputs.few, randomInt, 8).map((operation) =>
      renameOperation(operation, names),
    );
    const verdicts = [firstHistory, secondHistory].map(
      (history) => checkOperations(model, history).verdict,
    );
    const mergedVerdict = checkOperations(
      model,
      shuffle([...firstHistory, ...secondHistory], randomInt),
    ).verdict;
    expect(mergedVerdict).toBe(verdicts.includes('violation') ? 'violation' : 'linearizable');
  }
}
