/**
 * Tests the monitor of the register and cas-register models on examples of each proof rule, edge
 * cases, random histories and long histories.
 */

// @module-tag sampled

import { describe, expect, it } from 'vitest';
import { casRegisterModel } from '../../src/models/cas-register.ts';
import { checkOperations } from '../../src/index.ts';
import { casInputs } from '../inputs.ts';
import { sequentialCas } from '../oracle.ts';
import { linHist, linHistNames, linHistRegister, recordedDir } from '../recorded.ts';
import { simulateClients } from '../trust/random.ts';
import { seededRandom } from '../../../test/support/seeded-random.ts';
import { runs } from '../../../test/support/runs.ts';
import {
  OPERATION_MIXES,
  compareWithOracle,
  runMonitor,
  parse,
  findCertificateError,
} from './register-helpers.ts';
import type { CasHistory, Tally } from './register-helpers.ts';

/** Returns the rule names in the certificate of a violation, or else the kind of the result. */
function summarizeMonitorResult(operations: CasHistory): string {
  const result = runMonitor(operations);
  if (result.kind !== 'violation') return result.kind;
  expect(findCertificateError(operations, result.certificate)).toBeUndefined();
  return result.certificate.lines.map(({ by }) => by).join(' ');
}

describe('the register monitor', () => {
  it.each([
    ['a read of a value that was never written', 'w 1 [0,1]; r 2 [2,3]', 'never-written'],
    ['a read of a write that had not started', 'r 1 [0,1]; w 1 [2,3]', 'stage time transitive'],
    ['a stale read', 'w 1 [0,1]; w 2 [2,3]; r 1 [4,5]', 'time block time transitive'],
    [
      'reads that alternate between two concurrent writes',
      'w 1 [0,9]; w 2 [0,9]; r 2 [1,2]; r 1 [3,4]; r 2 [5,6]',
      'block',
    ],
    [
      'a read of the initial value after a write',
      'w 1 [0,1]; r - [2,3]',
      'initial time transitive',
    ],
    ['a lost update', 'cas - 1 ok [0,9]; cas - 2 ok [0,9]', 'two-successful-cas'],
    [
      'a read of a value that a cas replaced',
      'w 1 [0,1]; cas 1 2 ok [2,3]; r 1 [4,5]',
      'stage time transitive',
    ],
    [
      'two cas operations that each depend on the other',
      'cas 1 2 ok [0,9]; cas 2 1 ok [0,9]',
      'reads-from reads-from transitive',
    ],
    [
      'a cas that is the only source of its own expected value',
      'cas 1 1 ok [0,9]; r 1 [0,9]',
      'never-written',
    ],
    [
      'a failed cas between a write and a read of its expected value',
      'w 1 [0,1]; cas 1 2 no [2,3]; r 1 [4,5]',
      'time time refused',
    ],
    [
      'a failed cas from the initial value, which is read afterwards',
      'cas - 2 no [0,1]; r - [2,3]',
      'time time refused',
    ],
    [
      'a failed cas whose expected value had not been overwritten',
      'w 1 [0,1]; cas 1 2 no [2,3]; w 3 [4,5]',
      'time held',
    ],
    [
      'a failed cas from the initial value before any write',
      'cas - 2 no [0,1]; w 3 [2,3]',
      'time held',
    ],
    [
      'a read of a pending write that had not started',
      'w 1 [2,?]; r 1 [0,1]',
      'stage time transitive',
    ],
    [
      'two pending cas operations from the same value that were both observed',
      'cas - 1 [0,?]; cas - 2 [0,?]; r 1 [0,1]; r 2 [2,3]',
      'two-s',
    ],
    [
      'a stale read in a history with duplicate writes of another value',
      'w 1 [0,1]; w 7 [2,3]; r 1 [4,5]; w 7 [6,7]; r 7 [8,9]',
      'block',
    ],
  ])('proves a violation for %s', (_name, text, rules) => {
    expect(summarizeMonitorResult(parse(text))).toContain(rules);
  });

  it.each([
    ['a failed cas whose expected value was never written', 'cas 1 2 no [0,1]'],
    [
      'a failed cas that reordering concurrent writes explains',
      'w 1 [0,9]; w 2 [0,9]; cas 2 3 no [10,11]',
    ],
    ['a failed cas that only a pending write explains', 'w 1 [0,1]; w 2 [2,?]; cas 1 3 no [4,5]'],
    ['a failed cas that only a pending cas explains', 'w 1 [0,1]; cas 1 2 [2,?]; cas 1 3 no [4,5]'],
    [
      'failed cas operations that expect the old and the new value of a pending cas',
      'cas - 1 [0,?]; cas - 2 no [1,2]; w 3 [3,6]; cas 1 2 no [3,5]',
    ],
    [
      'two failed cas operations that only one of two pending cas operations explains',
      'w 1 [0,1]; cas 1 2 [2,?]; cas 1 3 [2,?]; cas 1 4 no [4,5]; cas 3 5 no [6,7]',
    ],
    [
      'two pending cas operations that each depend on the other',
      'cas 1 2 [0,?]; cas 2 1 [0,?]; r - [1,2]',
    ],
    [
      'a failed cas that returns exactly when a write is called',
      'w 1 [0,1]; cas 1 3 no [2,4]; w 2 [4,5]',
    ],
    ['a cas that rewrites the current value', 'w 1 [0,1]; cas 1 1 ok [2,3]; r 1 [4,5]'],
    [
      'a sequence of pending cas operations of which only the last is observed',
      'cas - 1 [0,?]; cas 1 2 [0,?]; cas 2 3 [0,?]; r 3 [1,2]',
    ],
    ['a value that is written twice and never read', 'w 1 [0,1]; w 1 [2,3]; w 2 [4,5]; r 2 [6,7]'],
    [
      'a read of the old value that starts exactly when the write returns',
      'w 1 [0,1]; r - [1,2]; r 1 [2,3]',
    ],
  ])('accepts %s', (_name, text) => {
    expect(checkOperations(casRegisterModel, parse(text)).verdict).toBe('linearizable');
    expect(summarizeMonitorResult(parse(text))).toBe('linearizable');
  });

  it.each([
    ['a read of a value that was written twice', 'w 1 [0,1]; w 1 [2,3]; r 1 [4,5]'],
    ['a write of the initial value', 'w 1 [0,1]; w - [2,3]; r - [4,5]'],
    [
      'a read that either a completed or a pending write explains',
      'w 1 [0,1]; w 1 [2,?]; r 1 [4,5]',
    ],
    [
      'a failed cas whose expected value was written twice',
      'w 1 [0,1]; w 1 [2,3]; cas 1 2 no [4,5]',
    ],
  ])('falls back to the search for %s', (_name, text) => {
    expect(summarizeMonitorResult(parse(text))).toBe('open');
  });

  it('falls back to the search for NaN, undefined and non-boolean cas results', () => {
    const [write, read, cas] = parse('w 1 [0,1]; r 1 [2,3]; cas 1 2 ok [4,5]');
    if (write === undefined || read === undefined || cas === undefined)
      throw new Error('expected three operations');
    expect(summarizeMonitorResult([{ ...write, input: { kind: 'write', value: NaN } }])).toBe(
      'open',
    );
    expect(summarizeMonitorResult([write, { ...read, output: NaN } as typeof read])).toBe('open');
    expect(summarizeMonitorResult([write, { ...cas, output: null } as typeof cas])).toBe('open');
    expect(
      summarizeMonitorResult([write, { ...read, output: undefined } as unknown as typeof read]),
    ).toBe('open');
  });

  it('distinguishes similar values of different types, such as 0 and "0"', () => {
    const values = [0, '0', 1, '1', true, 'true', -1, 0.5, 2 ** 40, '', Infinity];
    const operations = values.flatMap((value, index): CasHistory => [
      {
        process: 0,
        input: { kind: 'write', value },
        output: null,
        call: 4 * index,
        return: 4 * index,
      },
      {
        process: 0,
        input: { kind: 'read' },
        output: value,
        call: 4 * index + 1,
        return: 4 * index + 2,
      },
    ]);
    expect(summarizeMonitorResult(operations)).toBe('linearizable');
  });
});

function countHistories({
  linearizable,
  violation,
  openLinearizable,
  openViolation,
}: Tally): number {
  return linearizable + violation + openLinearizable + openViolation;
}

describe('the register monitor on random histories', { tags: 'slow' }, () => {
  const RUNS = runs(6000);
  it.each(OPERATION_MIXES)('agrees with the brute-force oracle for $name', (mix) => {
    const tally = compareWithOracle(mix, RUNS, 20261123, 9);
    console.log(mix.name, JSON.stringify({ ...tally, rules: [...tally.rules] }));
    expect(countHistories(tally)).toBe(RUNS);
    expect(tally.linearizable).toBeGreaterThan(RUNS * 0.25);
    expect(tally.violation).toBeGreaterThan(RUNS * 0.1);
    expect(tally.pending).toBeGreaterThan(RUNS * 0.4);
    expect(tally.tookEffect).toBeGreaterThan(RUNS * 0.03);
    expect(tally.rejected).toBeGreaterThan(RUNS * 0.05);
    // With unique values, the monitor should rarely fall back to the search.
    if (mix.repeatOneIn === 0) {
      expect(tally.openLinearizable + tally.openViolation).toBeLessThan(RUNS * 0.005);
    }
    if (mix.cas > 0) expect(tally.failedCas).toBeGreaterThan(RUNS * 0.1);
  });

  it('uses every proof rule at least once', () => {
    const rules = OPERATION_MIXES.flatMap((mix) => [
      ...compareWithOracle(mix, 1500, 4, 8).rules.keys(),
    ]);
    expect([...new Set(rules)].toSorted()).toEqual(
      'block held initial never-written reads-from refused stage time transitive two-successful-cas'.split(
        ' ',
      ),
    );
  });
});

describe('the register monitor on long histories', () => {
  /** Makes the last completed read return the value of the first completed write. */
  function injectStaleRead(operations: CasHistory): CasHistory | undefined {
    const id = operations.findLastIndex(
      ({ input, return: end }) => input.kind === 'read' && end !== null,
    );
    const firstWrite = operations.find(
      ({ input, return: end }) => input.kind === 'write' && end !== null,
    );
    const lastRead = operations[id];
    if (lastRead === undefined || lastRead.return === null || firstWrite?.input.kind !== 'write')
      return undefined;
    return operations.with(id, { ...lastRead, output: firstWrite.input.value });
  }

  it.each([
    { clients: 5, unanswered: 0 },
    { clients: 30, unanswered: 0 },
    { clients: 30, unanswered: 10 },
  ])(
    'decides 600 operations from $clients clients (one in $unanswered pending, 0 for none)',
    (shape) => {
      for (let seed = 0; seed < runs(20); seed++) {
        const randomInt = seededRandom(seed);
        const operations = simulateClients(sequentialCas, casInputs.unique, randomInt, {
          ...shape,
          length: 600,
        });
        expect(summarizeMonitorResult(operations)).toBe('linearizable');
        const stale = injectStaleRead(operations);
        if (stale !== undefined) expect(summarizeMonitorResult(stale)).toContain('time');
      }
    },
  );
});

if (recordedDir === null) {
  describe('recorded registers', () => {
    it.skip('skipped: no recorded histories', () => undefined);
  });
} else {
  const dir = recordedDir;
  describe('recorded register histories with unique values', () => {
    it.each(linHistNames(dir).filter((name) => /^(reg|regunk|casuniq)-/.test(name)))(
      'decides %s without searching',
      (name) => {
        const recorded = linHist(dir, name);
        const { verdict: actual, states } = checkOperations(
          casRegisterModel,
          linHistRegister(recorded),
        );
        expect(actual).toBe(recorded.expect === 'ok' ? 'linearizable' : 'violation');
        expect(states).toBe(0);
      },
    );
  });
}
