/**
 * Tests the soundness of every proof rule with random certificate lines (proof steps). A line that
 * a rule accepts must hold in every linearization in which the line's premises hold.
 */

// @module-tag slow
// @module-tag sampled

import { describe, expect, it } from 'vitest';
import { checkOperations } from '../../src/index.ts';
import { START } from '../../src/proof/certificate.ts';
import type { CertificateStep } from '../../src/proof/certificate.ts';
import type { Model, Operation } from '../../src/index.ts';
import type { PartitionKey } from '../../src/model.ts';
import type { RandomInt } from '../inputs.ts';
import type { Sequential } from '../oracle.ts';
import { generateHistory } from './random.ts';
import { seededRandom } from '../../../test/support/seeded-random.ts';
import {
  CHAIN_RULES,
  CONTRADICTION_RULES,
  KV_RULES,
  STRICT_CITATION_RULES,
  STRICT_PREMISE_RULES,
  RULES,
} from './rules.ts';
import { runs } from '../../../test/support/runs.ts';
import { subjects } from './subjects.ts';
import type { HasKind, Subject } from './subjects.ts';

const HISTORIES = runs(1500);
const VIOLATIONS = runs(2000);
const LINES = 320;
const LENGTH = 6;

/** The position of each operation in a linearization, or Infinity if it takes no effect. */
type Positions = readonly number[];

/** Enumerates all linearizations of a short history. */
function legalOrders<S, I, O>(
  spec: Sequential<S, I, O>,
  operations: readonly Operation<I, O>[],
): Positions[] {
  const orders: Positions[] = [];
  const positions = operations.map(() => Infinity);
  const extend = (state: S, depth: number): void => {
    const remaining = operations.flatMap((operation, id) =>
      positions[id] === Infinity ? [{ operation, id }] : [],
    );
    if (remaining.every(({ operation }) => operation.return === null)) orders.push([...positions]);
    const firstReturn = Math.min(...remaining.map(({ operation }) => operation.return ?? Infinity));
    for (const { operation, id } of remaining) {
      if (operation.call > firstReturn) continue;
      const [next, result] = spec.apply(state, operation.input);
      const outputMatches = spec.accepts ?? ((expected: O, actual: O) => expected === actual);
      if (operation.return !== null && !outputMatches(result, operation.output, operation.input))
        continue;
      positions[id] = depth;
      extend(next, depth + 1);
      positions[id] = Infinity;
    }
  };
  extend(spec.initial, 0);
  return orders;
}

function holds(
  positions: Positions,
  { before, after }: Pick<CertificateStep, 'before' | 'after'>,
): boolean {
  const positionOf = (id: number): number => (id === START ? -1 : (positions[id] ?? Infinity));
  return positionOf(before) < positionOf(after);
}

/** The usual numbers of premises and citations for each rule. Unlisted rules take none. */
const EVIDENCE_COUNTS: Readonly<Record<string, readonly [premises: number, cites: number]>> = {
  block: [1, 0],
  'first-out': [1, 0],
  emptied: [1, 0],
  'smaller-gone': [1, 0],
  held: [1, 0],
  refused: [2, 0],
  'left-over': [1, 0],
  'dequeued-twice': [0, 1],
  'popped-twice': [0, 1],
  'polled-twice': [0, 1],
  twice: [0, 1],
  'two-successful-cas': [0, 1],
  torn: [0, 3],
  value: [0, 2],
  alternation: [0, 3],
  'no-outermost': [0, 2],
  'too-few-takers': [0, 2],
};

function randomLine(
  by: string,
  isKv: boolean,
  count: number,
  positions: Positions,
  randomInt: RandomInt,
): { readonly line: CertificateStep; readonly premises: readonly CertificateStep[] } {
  const id = (): number => (randomInt(6) === 0 ? START : randomInt(count));
  const usually = (likely: number): number => (randomInt(4) > 0 ? likely : id());
  const before = id();
  const after = CONTRADICTION_RULES.has(by) ? usually(before) : id();
  const [premiseCount, citeCount] = EVIDENCE_COUNTS[by] ?? [0, 0];
  const isMalformed = randomInt(5) === 0;
  const premises: CertificateStep[] = [];
  for (let i = 0; i < (isMalformed ? randomInt(4) : premiseCount); i++) {
    const ends =
      i === 0 ? { before: id(), after: usually(after) } : { before: usually(before), after: id() };
    const premise = { by: 'time', from: [], cites: [], ...ends };
    if (holds(positions, premise)) premises.push(premise);
  }
  const targetCiteCount = citeCount > 0 ? citeCount : isKv ? 1 : 0;
  const cites = Array.from(
    { length: isMalformed || isKv ? randomInt(targetCiteCount + 3) : targetCiteCount },
    id,
  );
  if (by === 'alternation') cites.push(before);
  const from = premises.map((_, index) => index);
  return { line: { before, after, by, from, cites }, premises };
}

/** Returns the operations of the first partition, sorted by call time. */
function firstPartition<S, I, O>(
  model: Model<S, I, O>,
  operations: readonly Operation<I, O>[],
): Operation<I, O>[] {
  const keyOf = (operation: Operation<I, O> | undefined): PartitionKey =>
    operation === undefined ? '' : (model.partition?.(operation.input) ?? '');
  return operations
    .filter((operation) => keyOf(operation) === keyOf(operations[0]))
    .toSorted((a, b) => a.call - b.call);
}

/**
 * Checks random proof steps against all linearizations, and counts the steps that each rule
 * accepts.
 */
function checkRandomLines<S, T, I extends HasKind, O>({
  model: { monitor, ...model },
  spec,
  inputs,
  name,
}: Subject<S, T, I, O>): Map<string, number> {
  const acceptedCounts = new Map<string, number>();
  const names = RULES[name] ?? [];
  if (monitor === undefined) return acceptedCounts;
  for (let run = 0; run < HISTORIES; run++) {
    const randomInt = seededRandom(run);
    const input = run % 4 === 0 ? inputs.few : inputs.unique;
    const operations = firstPartition(model, generateHistory(spec, input, randomInt, LENGTH));
    const orders = legalOrders(spec, operations);
    if (orders.length === 0) continue;
    const claim = { operations, ids: [...operations.keys()] };
    const checkRule = monitor.rules(claim);
    for (let i = 0; i < LINES; i++) {
      const by = names[randomInt(names.length)] ?? '';
      const positions = orders[randomInt(orders.length)] ?? [];
      const { line, premises } = randomLine(
        by,
        names === KV_RULES,
        operations.length,
        positions,
        randomInt,
      );
      if (checkRule(line, premises) !== undefined) continue;
      acceptedCounts.set(line.by, (acceptedCounts.get(line.by) ?? 0) + 1);
      const counterexample = orders.find(
        (order) => premises.every((premise) => holds(order, premise)) && !holds(order, line),
      );
      if (counterexample === undefined) continue;
      const lineJson = JSON.stringify({ ...line, premises });
      throw new Error(
        `the linearization ${counterexample.join()} of ${JSON.stringify(operations)} contradicts the accepted line ${lineJson}`,
      );
    }
  }
  return acceptedCounts;
}

/**
 * Asserts that lines from real certificates are rejected once they are altered or given extra
 * evidence. Returns the number of lines tested per rule.
 */
function checkAlteredLines<S, T, I extends HasKind, O>({
  name,
  model,
  spec,
  inputs,
  impossibleOutput: never,
}: Subject<S, T, I, O>): Map<string, number> {
  const testedCounts = new Map<string, number>();
  for (let run = 0; run < VIOLATIONS; run++) {
    const randomInt = seededRandom(run);
    const input = run % 4 === 0 ? inputs.few : inputs.unique;
    const operations = generateHistory(spec, input, randomInt, 9).map((operation, id) => {
      const output = never(operation.input);
      const shouldCorrupt = run % 4 === 1 && id % 4 === 0 && output !== undefined;
      return shouldCorrupt && operation.return !== null ? { ...operation, output } : operation;
    });
    const result = checkOperations(model, operations);
    if (result.verdict !== 'violation' || result.certificate === null) continue;
    const { lines } = result.certificate;
    const checkRule = model.monitor?.rules({ operations, ids: result.operations });
    for (const line of lines) {
      const premises = line.from.map((index) => lines[index] as CertificateStep);
      const expectRejected = (
        overrides: Partial<CertificateStep>,
        extraPremises: readonly CertificateStep[] = [],
      ): void =>
        expect(
          checkRule?.({ ...line, ...overrides }, [...premises, ...extraPremises]),
          line.by,
        ).toBeTypeOf('string');
      if (line.by === 'time' || line.by === 'transitive') continue;
      testedCounts.set(line.by, (testedCounts.get(line.by) ?? 0) + 1);
      expectRejected({ by: 'magic' });
      for (const id of CONTRADICTION_RULES.has(line.by) ? [START, ...result.operations] : []) {
        if (id === line.before) continue;
        expectRejected({ before: id });
        expectRejected({ after: id });
      }
      if (STRICT_PREMISE_RULES.has(line.by)) expectRejected({ from: [...line.from, 0] }, [line]);
      const takesNoCitations = CHAIN_RULES.includes(line.by) && !name.startsWith('kv');
      if (takesNoCitations || STRICT_CITATION_RULES.has(line.by))
        expectRejected({ cites: [...line.cites, line.after] });
    }
  }
  return testedCounts;
}

const subjectsWithRules = subjects.filter(({ visit: meet }) =>
  meet(({ model }) => model.monitor !== undefined && !model.monitor.record),
);

describe('soundness of proof rules', () => {
  it.each(subjectsWithRules)(
    'every ordering that the $name rules accept holds in all linearizations',
    ({ name, visit: meet }) => {
      const acceptedCounts = meet(checkRandomLines);
      const expected = (RULES[name] ?? []).filter((rule) => !CONTRADICTION_RULES.has(rule));
      console.log(
        `${name}: ${[...acceptedCounts].map(([rule, count]) => `${rule} ${count}`).join(', ')}`,
      );
      // A reduced sample (`TEST_SCALE`) may not exercise every rule.
      for (const rule of runs(2) < 2 ? [] : expected)
        expect(acceptedCounts.get(rule) ?? 0, rule).toBeGreaterThan(0);
    },
  );
});

describe('strictness of proof rules', () => {
  it.each(subjectsWithRules)(
    'the $name rules reject proof steps with altered operations, extra premises or extra cited operations',
    ({ name, visit: meet }) => {
      const testedCounts = meet(checkAlteredLines);
      console.log(
        `${name}: ${[...testedCounts].map(([rule, count]) => `${rule} ${count}`).join(', ')}`,
      );
      expect(testedCounts.size).toBeGreaterThan(0);
    },
  );
});
