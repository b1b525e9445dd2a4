/**
 * Helpers that compare the register monitor with the brute-force oracle, corrupt its certificates
 * and parse a one-line history notation.
 */

import { casRegister, verifyCertificate, verifyWitness } from '../../src/index.ts';
import { casRegisterModel } from '../../src/models/cas-register.ts';
import type { CasRegisterInput, Certificate, Operation } from '../../src/index.ts';
import type { CasRegisterOutput } from '../../src/models/cas-register.ts';
import type { CertificateStep } from '../../src/proof/certificate.ts';
import type { MonitorResult } from '../../src/monitors/monitor.ts';
import type { RegisterValue } from '../../src/models/register.ts';
import { UNDECIDED } from '../../src/monitors/monitor.ts';
import { registerMonitor } from '../../src/monitors/register.ts';
import { buildTimeline } from '../../src/timeline.ts';
import type { RandomInt, InputGenerator } from '../inputs.ts';
import { isLinearizable, sequentialCas } from '../oracle.ts';
import { generateHistory, shrinkHistory } from '../trust/random.ts';
import { seededRandom } from '../../../test/support/seeded-random.ts';

export type CasOperation = Operation<CasRegisterInput, CasRegisterOutput>;
export type CasHistory = readonly CasOperation[];

/** Settings for generating register operations. */
export interface OperationMix {
  readonly name: string;
  /** One in this many writes uses a value from a small shared set. 0 makes all values unique. */
  readonly repeatOneIn: number;
  /** The average number of cas operations per ten operations. */
  readonly cas: number;
  /** The initial value of the register. Default: null. */
  readonly initial?: RegisterValue;
}

export const OPERATION_MIXES: readonly OperationMix[] = [
  { name: 'reads and writes of unique values', repeatOneIn: 0, cas: 0 },
  { name: 'reads, writes and cas operations with unique values', repeatOneIn: 0, cas: 5 },
  { name: 'mostly cas operations with unique values', repeatOneIn: 0, cas: 8 },
  { name: 'repeated values', repeatOneIn: 4, cas: 4 },
  { name: 'an initial value that is also written', repeatOneIn: 4, cas: 4, initial: 1 },
  { name: 'an initial value that is never written', repeatOneIn: 0, cas: 5, initial: 5 },
];

function createInputGenerator({
  repeatOneIn: again,
  cas,
}: OperationMix): InputGenerator<RegisterValue, CasRegisterInput> {
  return (randomInt, serial, state) => {
    const nextValue = (): RegisterValue =>
      again > 0 && randomInt(again) === 0
        ? randomInt(4) === 0
          ? null
          : randomInt(3)
        : serial + 10;
    if (randomInt(10) >= cas) {
      return randomInt(2) === 0 ? { kind: 'read' } : { kind: 'write', value: nextValue() };
    }
    const expectedValues = [
      state,
      state,
      state,
      null,
      10 + randomInt(10),
      10 + randomInt(10),
    ] as const;
    const from = expectedValues[randomInt(expectedValues.length)] ?? null;
    return { kind: 'cas', from, to: randomInt(12) === 0 ? from : nextValue() };
  };
}

/** Runs only the monitor, without falling back to the search. */
export function runMonitor(operations: CasHistory, initial: RegisterValue = null): MonitorResult {
  const { callAt, returnAt, calls, returns } = buildTimeline(casRegisterModel, operations);
  const view = { operations, callAt, returnAt, calls, returns };
  return registerMonitor(initial).check?.(view) ?? UNDECIDED;
}

/** Returns the reason why a certificate is invalid, or undefined if it is valid. */
export function findCertificateError(
  operations: CasHistory,
  certificate: Certificate,
  initial: RegisterValue = null,
): string | undefined {
  const claim = { operations, ids: buildTimeline(casRegisterModel, operations).calls };
  return verifyCertificate(claim, certificate, registerMonitor(initial).rules(claim));
}

export interface Tally {
  linearizable: number;
  violation: number;
  openLinearizable: number;
  openViolation: number;
  pending: number;
  /** The number of linearizations that include a pending operation. */
  tookEffect: number;
  /** The number of failed cas operations in linearizable histories. */
  failedCas: number;
  readonly rules: Map<string, number>;
  /** The number of certificates that were correctly rejected for a linearizable history. */
  rejected: number;
}

/**
 * Checks `count` random histories, and throws with a shrunk counterexample if the monitor is wrong.
 */
export function compareWithOracle(
  mix: OperationMix,
  count: number,
  seed: number,
  length: number,
): Tally {
  const tally: Tally = {
    linearizable: 0,
    violation: 0,
    openLinearizable: 0,
    openViolation: 0,
    pending: 0,
    tookEffect: 0,
    failedCas: 0,
    rules: new Map(),
    rejected: 0,
  };
  const randomInt = seededRandom(seed);
  const generateInput = createInputGenerator(mix);
  const { initial = null } = mix;
  const spec = { ...sequentialCas, initial };
  for (let run = 0; run < count; run++) {
    const operations = generateHistory(spec, generateInput, randomInt, length);
    const problem = findProblem(operations, initial, tally);
    if (problem !== undefined) {
      const shrunk = shrinkHistory(
        operations,
        (candidate) => findProblem(candidate, initial) !== undefined,
      );
      throw new Error(`${findProblem(shrunk, initial) ?? problem}\n${formatHistory(shrunk)}`);
    }
    assertForgeriesRejected(operations, initial, randomInt, tally);
  }
  return tally;
}

function findProblem(
  operations: CasHistory,
  initial: RegisterValue,
  tally?: Tally,
): string | undefined {
  const isLegal = isLinearizable({ ...sequentialCas, initial }, operations);
  const result = runMonitor(operations, initial);
  if (tally !== undefined) updateTally(tally, operations, result, isLegal);
  switch (result.kind) {
    case 'open':
      return undefined;
    case 'linearizable':
      if (!isLegal) return 'the monitor accepted a history that is not linearizable';
      return verifyWitness(casRegister({ initial }), operations, Array.from(result.order));
    case 'violation':
      if (isLegal) return 'the monitor reported a violation in a linearizable history';
      return findCertificateError(operations, result.certificate, initial);
  }
}

function updateTally(
  tally: Tally,
  operations: CasHistory,
  result: MonitorResult,
  isLegal: boolean,
): void {
  const isPending = (operation: CasOperation | undefined): boolean => operation?.return === null;
  if (operations.some(isPending)) tally.pending++;
  switch (result.kind) {
    case 'open':
      if (isLegal) tally.openLinearizable++;
      else tally.openViolation++;
      break;
    case 'linearizable': {
      const { order } = result;
      tally.linearizable++;
      if (Array.from(order).some((id) => isPending(operations[id]))) tally.tookEffect++;
      tally.failedCas += operations.filter(isFailedCas).length;
      break;
    }
    case 'violation':
      tally.violation++;
      for (const rule of new Set(result.certificate.lines.map(({ by }) => by))) {
        tally.rules.set(rule, (tally.rules.get(rule) ?? 0) + 1);
      }
  }
}

function isFailedCas(operation: CasOperation): boolean {
  return operation.input.kind === 'cas' && operation.return !== null && operation.output === false;
}

/**
 * Modifies a violating history. If that makes it linearizable, asserts that the original
 * certificate and corrupted copies are rejected.
 */
function assertForgeriesRejected(
  operations: CasHistory,
  initial: RegisterValue,
  randomInt: RandomInt,
  tally: Tally,
): void {
  const result = runMonitor(operations, initial);
  if (result.kind !== 'violation') return;
  const { lines } = result.certificate;
  const modifiedHistory = modifyOneOperation(operations, randomInt);
  if (!isLinearizable({ ...sequentialCas, initial }, modifiedHistory)) return;
  for (let attempt = 0; attempt < 6; attempt++) {
    const forgedLines = attempt === 0 ? lines : corruptLines(lines, operations.length, randomInt);
    if (findCertificateError(modifiedHistory, { lines: forgedLines }, initial) === undefined) {
      throw new Error(
        `${JSON.stringify(forgedLines)} is accepted for\n${formatHistory(modifiedHistory)}`,
      );
    }
    tally.rejected++;
  }
}

function modifyOneOperation(operations: CasHistory, randomInt: RandomInt): CasHistory {
  const id = randomInt(operations.length);
  const operation = operations[id] as CasOperation;
  const { process, input, call } = operation;
  if (operation.return === null || randomInt(3) === 0) {
    return operations.with(id, { process, input, call, return: null });
  }
  const other = operations[randomInt(operations.length)] as CasOperation;
  const output = other.return === null ? operation.output : other.output;
  if (randomInt(2) === 0) return operations.with(id, { ...operation, output });
  return operations.with(id, {
    ...operation,
    call: call - randomInt(9),
    return: operation.return + randomInt(9),
  });
}

const RULES = ['time', 'transitive', 'stage', 'initial', 'block', 'held', 'refused', 'reads-from'];

function corruptLines(
  lines: readonly CertificateStep[],
  operationCount: number,
  randomInt: RandomInt,
): readonly CertificateStep[] {
  const index = randomInt(lines.length);
  const line = lines[index] as CertificateStep;
  const id = randomInt(operationCount + 1) - 1;
  const changes: readonly CertificateStep[] = [
    { ...line, before: id },
    { ...line, after: id },
    { ...line, before: line.after, after: line.before },
    { ...line, by: RULES[randomInt(RULES.length)] ?? 'time' },
    { ...line, from: line.from.map(() => randomInt(lines.length)) },
    { ...line, from: line.from.slice(1) },
    { ...line, cites: line.cites.length > 0 ? [id] : [] },
  ];
  const change = changes[randomInt(changes.length + 1)];
  return change === undefined ? lines.toSpliced(index, 1) : lines.with(index, change);
}

export function formatHistory(operations: CasHistory): string {
  return operations.map((operation) => JSON.stringify(operation)).join('\n');
}

/**
 * Parses a history such as `w 1 [0,3]; r 1 [1,2]; cas 1 2 ok [4,5]; cas 1 3 no [6,7]; w 3
 * [6,?]`. `-` means null, and a return time of `?` marks a pending operation. Each operation gets
 * its own process.
 */
export function parse(text: string): CasOperation[] {
  return text.split(';').map((entry, process): CasOperation => {
    const match = /^(r|w|cas) ?(.*?) ?\[(\d+),(\d+|\?)\]$/.exec(entry.trim());
    if (match === null) throw new Error(`cannot read "${entry}"`);
    const [, kind = '', args = '', from = '', to = ''] = match;
    const [first, second, outcome] = args.split(' ');
    const input = buildInput(kind, parseValue(first), parseValue(second));
    const call = Number(from);
    if (to === '?') return { process, input, call, return: null };
    const output = kind === 'cas' ? outcome === 'ok' : kind === 'r' ? parseValue(first) : null;
    return { process, input, output, call, return: Number(to) };
  });
}

function buildInput(kind: string, first: RegisterValue, second: RegisterValue): CasRegisterInput {
  if (kind === 'r') return { kind: 'read' };
  return kind === 'w' ? { kind: 'write', value: first } : { kind: 'cas', from: first, to: second };
}

function parseValue(word: string | undefined): RegisterValue {
  return word === undefined || word === '-' || word === '' ? null : Number(word);
}
