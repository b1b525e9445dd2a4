/**
 * Compares the checker with the brute-force oracle in three configurations: the full model, the
 * model without its monitor, and the model without optional hooks. Also verifies every
 * linearization and certificate.
 */

import { checkOperations, verifyCertificate, verifyWitness } from '../../src/index.ts';
import type { CheckResult, Model, Operation } from '../../src/index.ts';
import { isLinearizable } from '../oracle.ts';
import type { RandomInt } from '../inputs.ts';
import { generateHistory, shrinkHistory } from './random.ts';
import { seededRandom } from '../../../test/support/seeded-random.ts';
import { withoutHooks } from '../../../test/support/without-hooks.ts';
import type { HasKind, Subject } from './subjects.ts';

export interface Tally {
  linearizable: number;
  violation: number;
  pending: number;
  pendingUsed: number;
  /** The number of violations that have a certificate. */
  proved: number;
}

/** Removes the model's monitor, which forces the general search. */
export function withoutMonitor<S, I, O>(model: Model<S, I, O>): Model<S, I, O> {
  const { monitor: _, ...searchOnlyModel } = model;
  return searchOnlyModel;
}

/**
 * Checks `count` random histories, half of them with unique values. Throws at the first wrong
 * result.
 */
export function compareWithOracle<S, T, I extends HasKind, O>(
  subject: Subject<S, T, I, O>,
  count: number,
  seed: number,
  length: number,
): Tally {
  const tally: Tally = { linearizable: 0, violation: 0, pending: 0, pendingUsed: 0, proved: 0 };
  const randomInt: RandomInt = seededRandom(seed);
  const { few, unique } = subject.inputs;
  for (let run = 0; run < count; run++) {
    const input = run % 2 === 0 ? few : unique;
    const operations = generateHistory(subject.spec, input, randomInt, length);
    const problem = findProblem(subject, operations, tally);
    if (problem === undefined) continue;
    const shrunk = shrinkHistory(
      operations,
      (candidate) => findProblem(subject, candidate) !== undefined,
    );
    const reason = findProblem(subject, shrunk) ?? problem;
    throw new Error(
      `${subject.name}: ${reason}\n${shrunk.map((operation) => JSON.stringify(operation)).join('\n')}`,
    );
  }
  return tally;
}

/** Returns the reason why a result for this history is wrong, or undefined if all are correct. */
export function findProblem<S, T, I extends HasKind, O>(
  subject: Subject<S, T, I, O>,
  operations: readonly Operation<I, O>[],
  tally?: Tally,
): string | undefined {
  const { model, spec } = subject;
  const expected = isLinearizable(spec, operations) ? 'linearizable' : 'violation';
  for (const variant of [model, withoutMonitor(model), withoutHooks(model)]) {
    const isFullModel = variant === model;
    const problem = findResultError(
      subject,
      variant,
      operations,
      expected,
      isFullModel ? tally : undefined,
    );
    if (problem !== undefined) return `${isFullModel ? '' : 'without the monitor: '}${problem}`;
  }
  return undefined;
}

function findResultError<S, T, I extends HasKind, O>(
  { spec }: Subject<S, T, I, O>,
  model: Model<S, I, O>,
  operations: readonly Operation<I, O>[],
  expected: CheckResult['verdict'],
  tally: Tally | undefined,
): string | undefined {
  let result: CheckResult;
  try {
    result = checkOperations(model, operations);
  } catch (error) {
    return `the checker threw ${String(error)}`;
  }
  if (tally !== undefined) updateTally(tally, operations, result);
  if (result.verdict !== expected)
    return `the checker returned ${result.verdict}, but the oracle returned ${expected}`;
  if (result.verdict === 'linearizable') {
    return verifyWitness(model, operations, result.witness);
  }
  if (result.verdict === 'unknown') return undefined;
  const ids = result.operations;
  const partition = ids.map((id) => operations[id] as Operation<I, O>);
  if (isLinearizable(spec, partition)) return `the partition ${ids.join()} alone is linearizable`;
  if (result.certificate === null) return undefined;
  const claim = { operations, ids };
  const rules = model.monitor?.rules(claim);
  if (rules === undefined) return 'the result has a certificate, but the model has no monitor';
  return verifyCertificate(claim, result.certificate, rules);
}

function updateTally<I, O>(
  tally: Tally,
  operations: readonly Operation<I, O>[],
  result: CheckResult,
): void {
  const isPending = (id: number): boolean => operations[id]?.return === null;
  if (operations.some(({ return: end }) => end === null)) tally.pending++;
  if (result.verdict === 'linearizable') {
    tally.linearizable++;
    if (result.witness.some(isPending)) tally.pendingUsed++;
  }
  if (result.verdict === 'violation') {
    tally.violation++;
    if (result.certificate !== null) tally.proved++;
  }
}

export function formatTally(name: string, tally: Tally): string {
  const counts = Object.entries(tally).map(([label, number]) => `${label} ${number}`);
  return `${name}: ${counts.join(', ')}`;
}
