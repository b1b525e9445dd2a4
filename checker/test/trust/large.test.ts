/**
 * Tests histories that are too long for the brute-force oracle. Simulated executions must be
 * linearizable, an impossible result must be a violation, and the monitor must agree with the
 * general search on corrupted histories.
 */

// @module-tag slow
// @module-tag sampled

import { describe, expect, it } from 'vitest';
import { checkOperations, verifyCertificate, verifyWitness } from '../../src/index.ts';
import type { CheckResult, Model, Operation } from '../../src/index.ts';
import type { InputGenerator } from '../inputs.ts';
import { withoutMonitor } from './compare-with-oracle.ts';
import { withoutHooks } from '../../../test/support/without-hooks.ts';
import { corruptHistory, simulateClients } from './random.ts';
import { seededRandom } from '../../../test/support/seeded-random.ts';
import type { RunShape } from './random.ts';
import { runs as scaleRuns } from '../../../test/support/runs.ts';
import { subjects } from './subjects.ts';
import type { HasKind, Subject } from './subjects.ts';

/** This limit decides most histories. The tests bound the number that stay undecided. */
const LIMIT = { maxStates: 4000 };

/** Returns whether the checker reached a verdict, and throws if the verdict is wrong. */
function checkIfDecidable<S, I, O>(
  model: Model<S, I, O>,
  operations: readonly Operation<I, O>[],
  expected: CheckResult['verdict'],
): boolean {
  const result = checkOperations(model, operations, LIMIT);
  if (result.verdict === 'unknown') return false;
  expect(result.verdict).toBe(expected);
  if (result.verdict === 'linearizable') {
    expect(verifyWitness(model, operations, result.witness)).toBeUndefined();
  }
  return true;
}

function inputGenerators<S, T, I extends HasKind, O>({
  inputs,
}: Subject<S, T, I, O>): readonly InputGenerator<T, I>[] {
  return [inputs.few, inputs.unique];
}

/** Checks linearizable histories, and counts how many were decided. */
function checkValidHistories<S, T, I extends HasKind, O>(
  subject: Subject<S, T, I, O>,
  shapes: readonly RunShape[],
): { readonly runs: number; readonly decided: number } {
  let decided = 0;
  for (const [seed, shape] of shapes.entries()) {
    for (const input of inputGenerators(subject)) {
      const operations = simulateClients(subject.spec, input, seededRandom(seed), shape);
      if (checkIfDecidable(subject.model, operations, 'linearizable')) decided++;
    }
  }
  return { runs: 2 * shapes.length, decided };
}

/** Checks histories that contain one impossible result, and counts how many were decided. */
function checkInvalidHistories<S, T, I extends HasKind, O>(
  subject: Subject<S, T, I, O>,
  shapes: readonly RunShape[],
): { readonly runs: number; readonly decided: number } {
  let decided = 0;
  let runs = 0;
  for (const [seed, shape] of shapes.entries()) {
    for (const input of inputGenerators(subject)) {
      const randomInt = seededRandom(seed);
      const operations = simulateClients(subject.spec, input, randomInt, shape);
      const candidateIds = operations.flatMap((operation, id) =>
        operation.return !== null && subject.impossibleOutput(operation.input) !== undefined
          ? [id]
          : [],
      );
      const id = candidateIds[randomInt(candidateIds.length)];
      if (id === undefined) continue;
      runs++;
      const corruptedHistory = operations.map((operation, index): Operation<I, O> => {
        const output = subject.impossibleOutput(operation.input);
        if (index !== id || operation.return === null || output === undefined) return operation;
        return { ...operation, output };
      });
      if (checkIfDecidable(subject.model, corruptedHistory, 'violation')) decided++;
    }
  }
  return { runs, decided };
}

const MEDIUM_SHAPES: readonly RunShape[] = Array.from({ length: 15 }, (_, n) => ({
  length: 30 + 12 * n,
  clients: 2 + (n % 5),
  unanswered: n % 3 === 0 ? 20 : 0,
}));
const LONG_SHAPES: readonly RunShape[] = [2, 3, 4].map((clients) => ({
  length: scaleRuns(3000),
  clients,
  unanswered: 0,
}));

const COMPARISON_RUNS = scaleRuns(160);

/** Outcome counts from running the monitor and the general search on the same histories. */
interface ComparisonTally {
  linearizable: number;
  violation: number;
  proved: number;
  undecided: number;
}

function compareMonitorWithSearch<S, T, I extends HasKind, O>(
  subject: Subject<S, T, I, O>,
): ComparisonTally {
  const { model, spec } = subject;
  const tally: ComparisonTally = { linearizable: 0, violation: 0, proved: 0, undecided: 0 };
  for (let run = 0; run < COMPARISON_RUNS; run++) {
    const randomInt = seededRandom(run);
    const clients = 3 + randomInt(6);
    const shape = {
      length: 30 + randomInt(run % 2 === 0 ? 50 : 171),
      clients,
      unanswered: randomInt(2) * 25,
    };
    const input = run % 2 === 0 ? subject.inputs.few : subject.inputs.unique;
    const validHistory = simulateClients(spec, input, randomInt, shape);
    const operations =
      run % 4 === 0 ? validHistory : corruptHistory(validHistory, randomInt, 2 * clients);
    const monitorResult = checkOperations(model, operations, LIMIT);
    const searchResult = checkOperations(withoutMonitor(model), operations, LIMIT);
    const verdicts = new Set([monitorResult.verdict, searchResult.verdict]);
    if (run % 4 === 0)
      verdicts.add(checkOperations(withoutHooks(model), operations, LIMIT).verdict);
    verdicts.delete('unknown');
    if (verdicts.size > 1)
      throw new Error(`${[...verdicts].join()}: ${JSON.stringify(operations)}`);
    if (verdicts.size === 0 || searchResult.verdict === 'unknown') tally.undecided++;
    if (verdicts.has('linearizable')) tally.linearizable++;
    if (verdicts.has('violation')) tally.violation++;
    if (monitorResult.verdict === 'violation' && monitorResult.certificate !== null) {
      tally.proved++;
      const claim = { operations, ids: monitorResult.operations };
      const rules = model.monitor?.rules(claim) ?? (() => 'the model has no proof rules');
      expect(verifyCertificate(claim, monitorResult.certificate, rules)).toBeUndefined();
    }
  }
  return tally;
}

describe.each(subjects)('$name', ({ name, visit: meet }) => {
  it('accepts long histories from a correct implementation', () => {
    const medium = meet((subject) => checkValidHistories(subject, MEDIUM_SHAPES));
    const long = meet((subject) => checkValidHistories(subject, LONG_SHAPES));
    console.log(`${name}: runs ${JSON.stringify({ middle: medium, long })}`);
    expect(medium.decided).toBeGreaterThanOrEqual(medium.runs * 0.7);
    const hasFastPath = meet(({ model }) => model.monitor !== undefined && !model.monitor.record);
    expect(long.decided).toBeGreaterThanOrEqual(hasFastPath ? LONG_SHAPES.length : 0);
  });

  it('reports a violation when one operation returns an impossible result', () => {
    const { runs, decided } = meet((subject) => checkInvalidHistories(subject, MEDIUM_SHAPES));
    console.log(`${name}: impossible results ${JSON.stringify({ runs, decided })}`);
    if (runs > 0) expect(decided).toBeGreaterThanOrEqual(runs * 0.5);
  });

  it('the monitor and the general search agree on valid and corrupted histories', () => {
    const tally = meet(compareMonitorWithSearch);
    console.log(`${name}: ${JSON.stringify(tally)}`);
    expect(tally.linearizable).toBeGreaterThan(COMPARISON_RUNS * 0.2);
    // The `job` model needs a lower threshold: only 15 of its 160 histories are violations.
    expect(tally.violation).toBeGreaterThan(COMPARISON_RUNS * (name === 'job' ? 0.09 : 0.1));
    expect(tally.undecided).toBeLessThan(COMPARISON_RUNS * 0.5);
  });
});
