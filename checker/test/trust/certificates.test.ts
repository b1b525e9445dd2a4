/**
 * Tests the soundness of certificate verification. Each violating history is modified until it is
 * linearizable. If its certificate or a corrupted copy is then accepted, a proof rule is unsound.
 */

// @module-tag slow
// @module-tag sampled

import { describe, expect, it } from 'vitest';
import { checkOperations, verifyCertificate } from '../../src/index.ts';
import { isInPartition } from '../../src/model.ts';
import type { Certificate, Model, Operation } from '../../src/index.ts';
import type { CertificateStep } from '../../src/proof/certificate.ts';
import type { PartitionKey } from '../../src/model.ts';
import { isLinearizable } from '../oracle.ts';
import type { RandomInt } from '../inputs.ts';
import { makePending, shuffle, widenIntervals } from './transformations.ts';
import type { Operations } from './transformations.ts';
import { generateHistory, shrinkHistory } from './random.ts';
import { seededRandom } from '../../../test/support/seeded-random.ts';
import { runs } from '../../../test/support/runs.ts';
import { subjects } from './subjects.ts';
import type { HasKind, Subject } from './subjects.ts';

const RUNS = runs(4000);
const LENGTH = 9;

/** Changes a result, an interval or an input, which may make the history linearizable. */
function perturbHistory<I extends HasKind, O>(
  operations: Operations<I, O>,
  randomInt: RandomInt,
): Operations<I, O> {
  const id = randomInt(operations.length);
  const operation = operations[id];
  const other = operations[randomInt(operations.length)];
  if (operation === undefined || other === undefined) return operations;
  const choice = randomInt(5);
  if (choice === 0) return operations.with(id, makePending(operation));
  if (choice === 1) return widenIntervals(operations, randomInt);
  if (choice === 2) return operations.with(id, { ...operation, input: other.input });
  if (other.return === null || operation.return === null)
    return operations.with(id, makePending(operation));
  if (choice === 3) return operations.with(id, { ...operation, output: other.output });
  return operations.with(id, {
    ...operation,
    call: other.call,
    return: Math.max(operation.return, other.call),
  });
}

/** Returns the operation IDs of one partition, sorted by call time. */
function partitionIds<S, I, O>(
  model: Model<S, I, O>,
  operations: Operations<I, O>,
  key: PartitionKey,
): readonly number[] {
  return [...operations.keys()]
    .filter((id) => isInPartition(model, (operations[id] as Operation<I, O>).input, key))
    .toSorted((a, b) => (operations[a]?.call ?? 0) - (operations[b]?.call ?? 0) || a - b);
}

function corruptLines(
  lines: readonly CertificateStep[],
  ruleNames: readonly string[],
  randomInt: RandomInt,
): readonly CertificateStep[] {
  const index = randomInt(lines.length);
  const line = lines[index];
  if (line === undefined) return lines;
  const id = (): number => randomInt(LENGTH + 1) - 1;
  switch (randomInt(8)) {
    case 0:
      return lines.toSpliced(index, 1);
    case 1:
      return lines.with(index, { ...line, before: line.after, after: line.before });
    case 2:
      return lines.with(index, { ...line, before: id() });
    case 3:
      return lines.with(index, { ...line, after: id() });
    case 4:
      return lines.with(index, { ...line, by: ruleNames[randomInt(ruleNames.length)] ?? 'time' });
    case 5:
      return lines.with(index, { ...line, from: line.from.map(() => randomInt(lines.length)) });
    case 6:
      return lines.with(index, { ...line, cites: [...line.cites.slice(1), id()] });
    default:
      return lines.with(index, { ...line, after: line.before });
  }
}

interface Tally {
  proofs: number;
  rejected: number;
  rules: ReadonlySet<string>;
}

function assertForgeriesRejected<S, T, I extends HasKind, O>({
  model,
  spec,
  inputs,
}: Subject<S, T, I, O>): Tally {
  const { monitor } = model;
  const ruleNames = new Set<string>(['time', 'transitive']);
  const tally: Tally = { proofs: 0, rejected: 0, rules: ruleNames };
  if (monitor === undefined) return tally;
  const accepts = (
    operations: Operations<I, O>,
    key: PartitionKey,
    proof: Certificate,
  ): boolean => {
    const claim = { operations, ids: partitionIds(model, operations, key) };
    return verifyCertificate(claim, proof, monitor.rules(claim)) === undefined;
  };
  for (let run = 0; run < RUNS; run++) {
    const randomInt = seededRandom(run);
    const input = run % 4 === 0 ? inputs.few : inputs.unique;
    const operations = generateHistory(spec, input, randomInt, LENGTH);
    const result = checkOperations(model, operations);
    if (result.verdict !== 'violation' || result.certificate === null) continue;
    tally.proofs++;
    const { lines } = result.certificate;
    for (const { by } of lines) ruleNames.add(by);
    let modifiedHistory: Operations<I, O> = operations;
    for (let step = 0; step < 6; step++) {
      modifiedHistory = perturbHistory(modifiedHistory, randomInt);
      const ids = partitionIds(model, modifiedHistory, result.partition);
      const partitionOperations = ids.map((id) => modifiedHistory[id] as Operation<I, O>);
      if (!isLinearizable(spec, partitionOperations)) continue;
      let forgedLines: readonly CertificateStep[] = lines;
      for (let attempt = 0; attempt < 8; attempt++) {
        if (accepts(modifiedHistory, result.partition, { lines: forgedLines })) {
          const proof = { lines: forgedLines };
          const shrunk = shrinkHistory(
            partitionOperations,
            (candidate) =>
              isLinearizable(spec, candidate) && accepts(candidate, result.partition, proof),
          );
          throw new Error(
            `the certificate ${JSON.stringify(forgedLines)} was accepted for the linearizable history ${JSON.stringify(shrunk)}`,
          );
        }
        tally.rejected++;
        forgedLines = corruptLines(
          attempt % 3 === 0 ? lines : forgedLines,
          shuffle([...ruleNames], randomInt),
          randomInt,
        );
      }
    }
  }
  return tally;
}

describe.each(subjects)('certificate verification for $name', ({ name, visit: meet }) => {
  it('rejects original and corrupted certificates for linearizable histories', () => {
    const { proofs, rejected: refused, rules } = meet(assertForgeriesRejected);
    const hasFastPath = meet(({ model }) => model.monitor !== undefined && !model.monitor.record);
    if (!hasFastPath) return;
    console.log(`${name}: proofs ${proofs}, rejected ${refused}, rules ${[...rules].join(' ')}`);
    expect(proofs).toBeGreaterThan(RUNS * 0.02);
    expect(refused).toBeGreaterThan(RUNS * 0.1);
  });
});
