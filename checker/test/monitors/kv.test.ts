/**
 * Tests the key-value monitor on examples of each proof rule, random histories, corrupted
 * certificates and long histories.
 */

// @module-tag sampled

import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { checkOperations, kv } from '../../src/index.ts';
import type { CompletedOperation } from '../../src/history.ts';
import type { KvInput } from '../../src/index.ts';
import { isLinearizable } from '../oracle.ts';
import { kvText, linHist, linHistKv, linHistNames, recordedDir } from '../recorded.ts';
import { runs } from '../../../test/support/runs.ts';
import {
  compareWithOracle,
  runMonitor,
  findCertificateError,
  applyTamperings,
  tamperings,
} from './kv-helpers.ts';
import type { Subject } from './kv-helpers.ts';
import { keyHistory, generateLongHistory, parse, sequentialKey } from './kv-histories.ts';
import type { KvOperation } from './kv-histories.ts';

const subject: Subject<string | null, string | null, string | boolean | null> = {
  histories: keyHistory,
  model: (initial) => kv({ initial }),
  spec: sequentialKey,
};

/** Returns the rule names in the certificate of a violation, or else the kind of the result. */
function summarizeMonitorResult(text: string, initial: string | null = null): string {
  const operations = parse(text);
  const model = kv({ initial });
  const result = runMonitor(model, operations);
  const isLegal = isLinearizable(sequentialKey(initial), operations);
  expect(result.kind === 'open' || (result.kind === 'linearizable') === isLegal).toBe(true);
  if (result.kind !== 'violation') return result.kind;
  expect(findCertificateError(model, operations, result.certificate)).toBeUndefined();
  return result.certificate.lines.map(({ by }) => by).join(' ');
}

describe('results of the wrong type', () => {
  const checkVerdict = (operations: readonly KvOperation[]): string =>
    checkOperations(kv({ initial: null }), operations).verdict;

  it.each([
    ['cas - a ok [0,1]', null],
    ['cas - a ok [0,1]', 'a'],
    ['cas x a no [0,1]', 'x'],
    ['get - [0,1]', false],
    ['put a [0,1]; get a [2,3]', true],
  ])('reports a violation in "%s" when the last result is replaced by %j', (text, output) => {
    const operations = parse(text);
    const corruptedHistory = operations.map((operation, index) =>
      index === operations.length - 1 ? ({ ...operation, output } as KvOperation) : operation,
    );
    expect(checkVerdict(operations)).toBe('linearizable');
    expect(checkVerdict(corruptedHistory)).toBe('violation');
  });
});

describe('the key-value monitor', () => {
  it.each([
    ['a read of a value that was never written', 'put a [0,1]; get z [2,3]', 'never-written'],
    ['a read that shows one append twice', 'append a [0,1]; get aa [2,3]', 'torn'],
    ['a successful cas from a value that was never written', 'cas z b ok [0,1]', 'never-written'],
    [
      'a read of an append that had not started',
      'get a [0,1]; append a [2,3]',
      'stage time transitive',
    ],
    ['a stale get', 'append a [0,1]; append b [2,3]; get ab [4,5]; get a [6,7]', 'stage time'],
    ['a lost append', 'append a [0,1]; append b [2,3]; get a [4,5]', 'initial time transitive'],
    [
      'a read of an overwritten value',
      'put a [0,1]; put b [2,3]; get a [4,5]',
      'time block time transitive',
    ],
    [
      'a read of the initial value after a put',
      'put a [0,1]; get - [2,3]',
      'initial time transitive',
    ],
    [
      'reads that show two appends in different orders',
      'append a [0,9]; append b [0,9]; get ab [0,9]; get ba [0,9]',
      'torn',
    ],
    [
      'reads that show one append on top of two different puts',
      'put a [0,9]; put b [0,9]; append c [0,9]; get ac [0,9]; get bc [0,9]',
      'torn',
    ],
    [
      'reads that each show only one of two appends',
      'append a [0,9]; append b [0,9]; get a [0,9]; get b [0,9]',
      'torn',
    ],
    [
      'two successful cas operations from the same value',
      'cas - a ok [0,9]; cas - b ok [0,9]',
      'torn',
    ],
    [
      'an observed pending cas and a successful cas from the same value',
      'cas - a [0,?]; get a [1,2]; cas - b ok [0,9]',
      'torn',
    ],
    [
      'a stale read after a sequence of cas and append operations',
      'cas - a ok [0,1]; append b [2,3]; cas ab c ok [4,5]; get ab [6,7]; get c [8,9]',
      'stage time transitive',
    ],
    [
      'a cas that failed while the key held the expected value',
      'put a [0,1]; cas a b no [2,3]; get a [4,5]',
      'time time refused',
    ],
    ['a read of a deleted value', 'put a [0,1]; delete [2,3]; get a [4,5]', 'time block', 'i'],
    [
      'a read of the initial value after a delete',
      'delete [0,1]; get i [2,3]',
      'initial time transitive',
      'i',
    ],
    [
      'a key that reads as absent after it was written again',
      'put a [0,1]; delete [2,3]; put b [4,5]; get - [6,7]',
      'never-written',
    ],
    [
      'an append that discarded the existing value',
      'delete [0,1]; put a [2,3]; append b [4,5]; get b [6,7]',
      'never-written',
    ],
    [
      'a key that reads as absent after an append was observed',
      'delete [0,1]; append a [2,9]; get - [4,5]; get a [4,6]; get - [7,8]',
      'stage time transitive',
    ],
    [
      'a read of a pending append that had not started',
      'get a [0,1]; append a [2,?]',
      'stage time',
    ],
    [
      'a stale read in a history with unrelated duplicate appends',
      'append a [0,1]; append a [2,3]; put b [4,5]; put c [6,7]; get b [8,9]; get c [10,11]',
      'time block time transitive',
    ],
  ])('proves a violation for %s', (_name, text, rules, initial?: string) => {
    expect(summarizeMonitorResult(text, initial ?? null)).toContain(rules);
  });

  it.each([
    [
      'concurrent appends in the order that a read observed',
      'append a [0,9]; append b [0,9]; get ba [0,9]',
    ],
    [
      'an append that no read observed',
      'append a [0,9]; get a [2,3]; append b [1,20]; put c [5,6]',
    ],
    ['a pending append that took no effect', 'append a [0,?]; append b [1,2]; get b [3,4]'],
    ['a pending append that took effect', 'append a [0,?]; append b [1,2]; get ab [3,4]'],
    ['a pending put that took effect late', 'put a [0,?]; get - [1,2]; get a [3,4]'],
    [
      'an appended value that is a prefix of another',
      'append a [0,9]; append ab [0,9]; get aba [0,9]',
    ],
    ['a put followed by an append', 'put a [0,1]; append b [2,3]; get ab [4,5]'],
    [
      'a read of the old value that starts exactly when the put returns',
      'put a [0,1]; get - [1,2]; get a [2,3]',
    ],
    ['a failed cas whose expected value was never written', 'cas z b no [0,1]; get - [2,3]'],
    ['a failed cas that a pending put explains', 'put a [0,1]; put b [2,?]; cas a c no [4,5]'],
    [
      'a delete of the initial value followed by an append',
      'delete [0,1]; get - [2,3]; append a [4,5]; get a [6,7]',
      'i',
    ],
    ['an empty append to an existing value', 'append a [0,1]; append "" [2,3]; get ia [4,5]', 'i'],
    [
      'a key that is absent both initially and after a delete',
      'get - [0,1]; put a [2,3]; delete [4,5]; get - [6,7]; append b [8,9]; get b [10,11]',
    ],
    ['a put of the empty string to an absent key', 'get - [0,1]; put "" [2,3]; get "" [4,5]'],
  ])('accepts %s', (_name, text, initial?: string) => {
    expect(summarizeMonitorResult(text, initial ?? null)).toBe('linearizable');
  });

  it.each([
    ['two appends of the same value', 'append a [0,1]; append a [2,3]; get aa [4,5]'],
    ['two puts of the same value', 'put a [0,1]; put a [2,3]; get a [4,5]'],
    ['a completed and a pending put of the same value', 'put a [0,1]; put a [2,?]; get a [4,5]'],
    [
      'a value that splits into appends in several ways',
      'append a [0,1]; append b [0,9]; append ab [0,9]; get ab [4,5]',
    ],
    [
      'an absent key that either of two deletes explains',
      'put a [0,1]; delete [2,9]; delete [2,9]; get - [4,5]',
    ],
    [
      'an append that may follow either of two deletes',
      'delete [0,9]; delete [0,9]; append a [2,3]; get a [4,5]',
    ],
    ['an empty append to an absent key', 'append "" [0,1]; get "" [2,3]'],
    ['a put of the initial value', 'put i [0,1]; get i [2,3]', 'i'],
    [
      'a value that either appends or a put could have produced',
      'append a [0,1]; append b [2,3]; put ab [4,5]; get ab [6,7]',
    ],
  ])('falls back to the search for %s', (_name, text, initial?: string) => {
    expect(summarizeMonitorResult(text, initial ?? null)).toBe('open');
    const operations = parse(text);
    const { verdict: actual } = checkOperations(kv({ initial: initial ?? null }), operations);
    const isLegal = isLinearizable(sequentialKey(initial ?? null), operations);
    expect(actual).toBe(isLegal ? 'linearizable' : 'violation');
  });

  it('reports a violation when a get returns a boolean', () => {
    const [put, get] = parse('put a [0,1]; get a [2,3]') as [KvOperation, KvOperation];
    const result = runMonitor(kv({ initial: null }), [
      put,
      { ...get, output: true } as KvOperation,
    ]);
    expect(result.kind).toBe('violation');
  });
});

describe('the key-value monitor on random histories', { tags: 'slow' }, () => {
  it('agrees with the brute-force oracle on unique values and rarely needs the search', () => {
    const tally = compareWithOracle(
      subject,
      ({ shape }) => shape.texts === 'unique' && shape.kinds.delete === 0,
      runs(8_000),
      1,
    );
    expect(tally.linearizable).toBeGreaterThan(runs(4_000));
    expect(tally.violation).toBeGreaterThan(runs(700));
    expect(tally.pending).toBeGreaterThan(runs(3_000));
    expect(tally.openLinearizable + tally.openViolation).toBeLessThan(250);
    // A reduced sample (`TEST_SCALE`) may not exercise every rule.
    const rules = ['never-written', 'torn', 'stage', 'initial', 'block', 'refused'];
    for (const rule of runs(2) < 2 ? [] : rules) {
      expect(tally.rules[rule]).toBeGreaterThan(0);
    }
  });

  it('agrees with the brute-force oracle on histories with deletes', () => {
    const tally = compareWithOracle(
      subject,
      ({ shape }) => shape.texts === 'unique' && shape.kinds.delete > 0,
      runs(4_000),
      2,
    );
    expect(tally.linearizable).toBeGreaterThan(runs(1_500));
    expect(tally.violation).toBeGreaterThan(runs(250));
  });

  it('agrees with the brute-force oracle when different writes can produce the same value', () => {
    const tally = compareWithOracle(subject, ({ shape }) => shape.texts === 'few', runs(4_000), 3);
    expect(tally.linearizable).toBeGreaterThan(runs(1_500));
    expect(tally.violation).toBeGreaterThan(runs(250));
    expect(tally.openLinearizable).toBeGreaterThan(runs(500));
    expect(tally.openViolation).toBeGreaterThan(runs(50));
  });

  it('never accepts an original or corrupted certificate for a linearizable history', () => {
    let rejectedCount = 0;
    const operationIndex = fc.nat(8);
    const property = fc.property(
      keyHistory,
      tamperings,
      operationIndex,
      ({ shape, operations }, changes, id) => {
        const model = kv({ initial: shape.initial });
        const result = runMonitor(model, operations);
        if (result.kind !== 'violation') return;
        // Making one operation pending may make the history linearizable. In that case, the
        // verifier must reject every certificate that claims a violation.
        const relaxedHistory = operations.map((operation, index): KvOperation => {
          if (index !== id % operations.length) return operation;
          return {
            process: operation.process,
            input: operation.input,
            call: operation.call,
            return: null,
          };
        });
        const isLegal = isLinearizable(sequentialKey(shape.initial), relaxedHistory);
        const { lines } = result.certificate;
        for (const [history, forgedLines] of [
          [relaxedHistory, lines],
          [relaxedHistory, applyTamperings(lines, changes)],
          [operations, applyTamperings(lines, changes)],
        ] as const) {
          const problem = findCertificateError(model, history, { lines: forgedLines });
          if (problem !== undefined) rejectedCount++;
          else if (history === relaxedHistory && isLegal)
            throw new Error(JSON.stringify(forgedLines));
        }
      },
    );
    fc.assert(property, { numRuns: runs(20_000), seed: 4 });
    expect(rejectedCount).toBeGreaterThan(runs(1_500));
  });
});

describe('the key-value monitor on long histories', () => {
  it('finds one corrupted result among 4,000 operations without searching', () => {
    const model = kv({ initial: '' });
    const operations = generateLongHistory(4_000, 30, 1);
    expect(checkOperations(model, operations)).toMatchObject({
      verdict: 'linearizable',
      states: 0,
    });
    const last = operations.findLastIndex(({ input }) => input.kind === 'get');
    const get = operations[last] as CompletedOperation<KvInput, string>;
    const truncatedValue = get.output.slice(
      0,
      get.output.lastIndexOf('.', get.output.length - 2) + 1,
    );
    const staleReadHistory = operations.with(last, {
      ...get,
      output: truncatedValue,
      call: 1e9,
      return: 1e9 + 1,
    });
    expect(checkOperations(model, staleReadHistory)).toMatchObject({
      verdict: 'violation',
      states: 0,
    });
    const unwrittenValueHistory = operations.with(last, { ...get, output: `${get.output}z` });
    expect(checkOperations(model, unwrittenValueHistory)).toMatchObject({
      verdict: 'violation',
      states: 0,
    });
  });

  it('distinguishes long values that differ in a single character', () => {
    const model = kv({ initial: null });
    const longPrefix = 'x'.repeat(50);
    const put = parse(
      `put ${longPrefix}a [0,1]; put ${longPrefix}b [2,3]; append ${longPrefix}c [4,5]`,
    );
    const get = (output: string): KvOperation[] => [
      ...put,
      { process: 9, input: { kind: 'get', key: 'x' }, output, call: 6, return: 7 },
    ];
    expect(runMonitor(model, get(`${longPrefix}b${longPrefix}c`)).kind).toBe('linearizable');
    expect(runMonitor(model, get(`${longPrefix}b${longPrefix}d`)).kind).toBe('violation');
    expect(runMonitor(model, get(`${longPrefix}c${longPrefix}c`)).kind).toBe('violation');
  });
});

if (recordedDir === null) {
  describe('recorded histories of kv', () => {
    it.skip('skipped: no recorded histories', () => undefined);
  });
} else {
  const dir = recordedDir;
  describe('recorded histories of kv', () => {
    const model = kv({ initial: '' });
    it.each(linHistNames(dir).filter((name) => name.startsWith('kv')))(
      'decides %s without searching',
      (name) => {
        const history = linHist(dir, name);
        const { verdict: actual, states } = checkOperations(model, linHistKv(history));
        expect(actual).toBe(history.expect === 'ok' ? 'linearizable' : 'violation');
        expect(states).toBe(0);
      },
    );

    it.each(['c01-ok', 'c01-bad', 'c10-ok', 'c10-bad', 'c50-ok', 'c50-bad'])(
      'returns the known verdict for %s',
      (name) => {
        const { verdict: actual } = checkOperations(model, kvText(dir, `${name}.txt`));
        expect(actual).toBe(name.endsWith('ok') ? 'linearizable' : 'violation');
      },
    );
  });
}
