/**
 * Helpers that compare the key-value monitors with the brute-force oracle and corrupt their
 * certificates.
 */

import fc from 'fast-check';
import { verifyCertificate, verifyWitness } from '../../src/index.ts';
import type { Certificate, KvInput, Model } from '../../src/index.ts';
import type { CertificateStep } from '../../src/proof/certificate.ts';
import type { MonitorResult } from '../../src/monitors/monitor.ts';
import type { Monitor } from '../../src/monitors/monitor.ts';
import type { Operation } from '../../src/index.ts';
import { UNDECIDED } from '../../src/monitors/monitor.ts';
import { buildTimeline } from '../../src/timeline.ts';
import { isLinearizable } from '../oracle.ts';
import type { Sequential } from '../oracle.ts';
import type { KeyHistory } from './kv-histories.ts';

/** A single-key model with its reference implementation and a generator of histories. */
export interface Subject<S, T, O> {
  readonly histories: fc.Arbitrary<KeyHistory<O>>;
  model(initial: string | null): Model<S, KvInput, O>;
  spec(initial: string | null): Sequential<T, KvInput, O>;
}

/** Runs only the monitor, without falling back to the search. */
export function runMonitor<S, O>(
  model: Model<S, KvInput, O>,
  operations: readonly Operation<KvInput, O>[],
): MonitorResult {
  const { callAt, returnAt, calls, returns } = buildTimeline(model, operations);
  return (
    requireMonitor(model).check?.({ operations, callAt, returnAt, calls, returns }) ?? UNDECIDED
  );
}

/** Returns the reason why a certificate is invalid, or undefined if it is valid. */
export function findCertificateError<S, O>(
  model: Model<S, KvInput, O>,
  operations: readonly Operation<KvInput, O>[],
  certificate: Certificate,
): string | undefined {
  const claim = { operations, ids: buildTimeline(model, operations).calls };
  return verifyCertificate(claim, certificate, requireMonitor(model).rules(claim));
}

function requireMonitor<S, O>(model: Model<S, KvInput, O>): Monitor<KvInput, O> {
  if (model.monitor === undefined) throw new Error(`${model.name} has no monitor`);
  return model.monitor;
}

export interface Tally {
  linearizable: number;
  violation: number;
  openLinearizable: number;
  openViolation: number;
  /** The number of undecided histories that have no pending operations. */
  openCompleted: number;
  pending: number;
  readonly rules: Record<string, number>;
}

/** Checks random histories, and throws with a shrunk counterexample if the monitor is wrong. */
export function compareWithOracle<S, T, O>(
  subject: Subject<S, T, O>,
  accept: (history: KeyHistory<O>) => boolean,
  numRuns: number,
  seed: number,
): Tally {
  const tally: Tally = {
    linearizable: 0,
    violation: 0,
    openLinearizable: 0,
    openViolation: 0,
    openCompleted: 0,
    pending: 0,
    rules: {},
  };
  const property = fc.property(subject.histories.filter(accept), ({ shape, operations }) => {
    const isLegal = isLinearizable(subject.spec(shape.initial), operations);
    const model = subject.model(shape.initial);
    const result = runMonitor(model, operations);
    updateTally(tally, operations, result, isLegal);
    if (result.kind === 'open') return;
    const isAccepted = result.kind === 'linearizable';
    if (isAccepted !== isLegal)
      throw new Error(`the monitor returned ${result.kind}, but the oracle disagrees`);
    const problem = isAccepted
      ? verifyWitness(model, operations, Array.from(result.order))
      : findCertificateError(model, operations, result.certificate);
    if (problem !== undefined) throw new Error(problem);
  });
  fc.assert(property, { numRuns, seed });
  return tally;
}

function updateTally<O>(
  tally: Tally,
  operations: readonly Operation<KvInput, O>[],
  result: MonitorResult,
  isLegal: boolean,
): void {
  const hasPending = operations.some((operation) => operation.return === null);
  if (hasPending) tally.pending++;
  switch (result.kind) {
    case 'linearizable':
      tally.linearizable++;
      break;
    case 'open':
      if (isLegal) tally.openLinearizable++;
      else tally.openViolation++;
      if (!hasPending) tally.openCompleted++;
      break;
    case 'violation':
      tally.violation++;
      for (const { by } of result.certificate.lines) tally.rules[by] = (tally.rules[by] ?? 0) + 1;
  }
}

const RULES = ['time', 'transitive', 'stage', 'initial', 'block', 'refused', 'torn'];
const SINGLE_OPERATION_RULES = [
  'never-written',
  'value',
  'version',
  'twice',
  'too-many',
  'impossible',
];

interface Tampering {
  readonly line: number;
  readonly change: number;
  readonly id: number;
  readonly other: number;
}

export const tamperings: fc.Arbitrary<Tampering[]> = fc.array(
  fc.record({ line: fc.nat(9), change: fc.nat(8), id: fc.nat(9), other: fc.nat(12) }),
  { minLength: 1, maxLength: 3 },
);

export function applyTamperings(
  lines: readonly CertificateStep[],
  changes: readonly Tampering[],
): readonly CertificateStep[] {
  return changes.reduce((current, change) => applyTampering(current, change), lines);
}

function applyTampering(
  lines: readonly CertificateStep[],
  { line, change, id, other }: Tampering,
): readonly CertificateStep[] {
  const index = line % Math.max(1, lines.length);
  const old = lines[index];
  if (old === undefined) return lines;
  const ruleNames = [...RULES, ...SINGLE_OPERATION_RULES];
  const variants: readonly CertificateStep[] = [
    { ...old, before: id - 1 },
    { ...old, after: id - 1 },
    { ...old, before: id - 1, after: id - 1 },
    { ...old, before: old.after, after: old.before },
    { ...old, by: ruleNames[other % ruleNames.length] ?? 'time' },
    { ...old, from: old.from.length > 0 ? [...old.from.slice(1), other % lines.length] : [0] },
    { ...old, cites: old.cites.slice(1) },
    { ...old, cites: old.cites.toSpliced(other % (old.cites.length + 1), 1, id - 1) },
  ];
  const next = variants[change];
  return next === undefined ? lines.toSpliced(index, 1) : lines.with(index, next);
}
