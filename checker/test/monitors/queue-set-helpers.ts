/**
 * Compares the queue, set and setall monitors with the brute-force oracle, and checks that their
 * certificates are rejected for linearizable histories.
 */

import type { Certificate, Claim, Model, Operation } from '../../src/index.ts';
import type { CertificateStep } from '../../src/proof/certificate.ts';
import type { Monitor } from '../../src/monitors/monitor.ts';
import { checkOperations, verifyCertificate } from '../../src/index.ts';
import type { RandomInt, InputGenerator } from '../inputs.ts';
import { isLinearizable } from '../oracle.ts';
import type { Sequential } from '../oracle.ts';
import { generateHistory } from '../trust/random.ts';
import { seededRandom } from '../../../test/support/seeded-random.ts';
import type { HasKind } from '../trust/subjects.ts';

type Operations<I, O> = readonly Operation<I, O>[];

/**
 * A model under test. Its inputs must use one partition, and unique values if the monitor needs
 * them.
 */
export interface MonitorSubject<S, T, I extends HasKind, O> {
  readonly model: Model<S, I, O>;
  readonly spec: Sequential<T, I, O>;
  readonly input: InputGenerator<T, I>;
  /** Corrupts some histories in ways that swapping results cannot. */
  readonly corrupt?: (operations: Operations<I, O>, randomInt: RandomInt) => Operations<I, O>;
}

export interface Tally {
  linearizable: number;
  violation: number;
  pending: number;
  pendingUsed: number;
  /** The number of histories that needed the search. */
  open: number;
  /** The number of corrupted certificates that were rejected. */
  refused: number;
  /** The number of corrupted certificates that still prove a real violation. */
  held: number;
  readonly rules: Set<string>;
}

/** Checks random histories, and throws at the first wrong result. */
export function compareWithOracle<S, T, I extends HasKind, O>(
  subject: MonitorSubject<S, T, I, O>,
  {
    count,
    seed,
    length,
  }: { readonly count: number; readonly seed: number; readonly length: number },
): Tally {
  const randomInt = seededRandom(seed);
  const tally: Tally = {
    linearizable: 0,
    violation: 0,
    pending: 0,
    pendingUsed: 0,
    open: 0,
    refused: 0,
    held: 0,
    rules: new Set(),
  };
  for (let run = 0; run < count; run++) {
    const generated = generateHistory(subject.spec, subject.input, randomInt, length);
    const operations = subject.corrupt?.(generated, randomInt) ?? generated;
    const problem = findProblem(subject, operations, tally, randomInt);
    if (problem === undefined) continue;
    throw new Error(
      `${problem}\n${operations.map((operation) => JSON.stringify(operation)).join('\n')}`,
    );
  }
  return tally;
}

function findProblem<S, T, I extends HasKind, O>(
  { model, spec }: MonitorSubject<S, T, I, O>,
  operations: Operations<I, O>,
  tally: Tally,
  randomInt: RandomInt,
): string | undefined {
  const result = checkOperations(model, operations);
  const expected = isLinearizable(spec, operations) ? 'linearizable' : 'violation';
  const isPending = (id: number): boolean => operations[id]?.return === null;
  if (operations.some((_, id) => isPending(id))) tally.pending++;
  if (result.verdict !== expected)
    return `the checker returned ${result.verdict}, but the oracle returned ${expected}`;
  tally[expected]++;
  if (result.verdict === 'linearizable') {
    if (result.witness.some(isPending)) tally.pendingUsed++;
    if (result.states > 0) tally.open++;
    return undefined;
  }
  if (result.certificate === null) {
    tally.open++;
    return undefined;
  }
  const claim = { operations, ids: result.operations };
  for (const { by } of result.certificate.lines) tally.rules.add(by);
  for (let attempt = 0; attempt < 3; attempt++) {
    const forgedLines = corruptLines(
      result.certificate.lines,
      [...tally.rules],
      operations.length,
      randomInt,
    );
    const isAccepted =
      findCertificateError(model.monitor, claim, { lines: forgedLines }) === undefined;
    tally[isAccepted ? 'held' : 'refused']++;
    const relaxedHistory = operations.map((operation) =>
      randomInt(3) === 0 ? makePending(operation) : operation,
    );
    if (!isLinearizable(spec, relaxedHistory)) continue;
    for (const lines of [forgedLines, result.certificate.lines]) {
      if (
        findCertificateError(model.monitor, { ...claim, operations: relaxedHistory }, { lines }) ===
        undefined
      ) {
        return `a certificate was accepted for a linearizable history: ${JSON.stringify({ others: relaxedHistory, lines })}`;
      }
    }
  }
  return undefined;
}

function findCertificateError<I, O>(
  monitor: Monitor<I, O> | undefined,
  claim: Claim<I, O>,
  certificate: Certificate,
): string | undefined {
  return monitor === undefined
    ? 'the model has no monitor'
    : verifyCertificate(claim, certificate, monitor.rules(claim));
}

function makePending<I, O>({ process, input, call }: Operation<I, O>): Operation<I, O> {
  return { process, input, call, return: null };
}

function corruptLines(
  lines: readonly CertificateStep[],
  rules: readonly string[],
  count: number,
  randomInt: RandomInt,
): readonly CertificateStep[] {
  const index = randomInt(lines.length);
  const line = lines[index] as CertificateStep;
  const id = randomInt(count);
  switch (randomInt(7)) {
    case 0:
      return lines.toSpliced(index, 1);
    case 1:
      return lines.with(index, { ...line, before: line.after, after: line.before });
    case 2:
      return lines.with(index, { ...line, before: id });
    case 3:
      return lines.with(index, { ...line, after: id });
    case 4:
      return lines.with(index, { ...line, by: rules[randomInt(rules.length)] ?? 'time' });
    case 5:
      return lines.with(index, {
        ...line,
        cites: [...line.cites.slice(1), id],
        from: line.from.slice(1),
      });
    default:
      return lines.with(index, { ...line, before: id, after: id, cites: [id] });
  }
}
