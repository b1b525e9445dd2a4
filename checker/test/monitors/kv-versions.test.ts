/** Tests the model and monitor for keys whose results include a version number. */

// @module-tag sampled

import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { ILLEGAL, UNKNOWN, checkOperations, versionedKv, verifyWitness } from '../../src/index.ts';
import type { KvInput } from '../../src/index.ts';
import type { Versioned, VersionedOutput } from '../../src/models/kv-versions.ts';
import { isLinearizable } from '../oracle.ts';
import { runs } from '../../../test/support/runs.ts';
import {
  compareWithOracle,
  runMonitor,
  findCertificateError,
  applyTamperings,
  tamperings,
} from './kv-helpers.ts';
import type { Subject } from './kv-helpers.ts';
import {
  generateLongHistory,
  parse,
  sequentialVersions,
  versionedHistory,
} from './kv-histories.ts';
import type { VersionedOperation } from './kv-histories.ts';

const subject: Subject<Versioned, Versioned, VersionedOutput> = {
  histories: versionedHistory,
  model: (initial) => versionedKv({ initial }),
  spec: sequentialVersions,
};

/**
 * Parses a history with a version after each completed operation: `put a [0,1] 1; get a [2,3] 1`.
 */
function parseVersions(text: string): VersionedOperation[] {
  const matches = text.split(';').map((entry) => /^(.*\]) ?(-?[\d.]*)$/.exec(entry.trim()) ?? []);
  const operations = parse(matches.map(([, operation = '']) => operation).join(';'));
  return operations.map((operation, index): VersionedOperation => {
    if (operation.return === null) return operation;
    return {
      ...operation,
      output: { value: operation.output, version: Number(matches[index]?.[2] ?? 0) },
    };
  });
}

function summarizeMonitorResult(text: string): string {
  const operations = parseVersions(text);
  const model = versionedKv({ initial: null });
  const result = runMonitor(model, operations);
  const isLegal = isLinearizable(sequentialVersions(null), operations);
  expect(result.kind === 'open' || (result.kind === 'linearizable') === isLegal).toBe(true);
  if (result.kind !== 'violation') return result.kind;
  expect(findCertificateError(model, operations, result.certificate)).toBeUndefined();
  return result.certificate.lines.map(({ by }) => by).join(' ');
}

describe('the versioned key-value monitor', () => {
  it.each([
    ['reports a write that returns version 0', 'put a [0,1] 0', 'impossible'],
    ['reports a fractional version', 'get - [0,1] 0.5', 'impossible'],
    ['reports a negative version', 'get - [0,1] -1', 'impossible'],
    ['reports two writes that return the same version', 'put a [0,9] 1; put b [0,9] 1', 'twice'],
    [
      'reports a version greater than the number of writes',
      'put a [0,1] 1; get a [2,3] 2',
      'too-many',
    ],
    [
      'reports a version greater than the number of operations',
      'get a [2,3] 1000000000',
      'too-many',
    ],
    [
      'reports versions that contradict real-time order',
      'put a [0,1] 2; put b [2,3] 1',
      'version time transitive',
    ],
    [
      'reports a read of a stale version',
      'put a [0,1] 1; get - [2,3] 0',
      'version time transitive',
    ],
    [
      'reports a read of a version before it was written',
      'get a [0,1] 1; put a [2,3] 1',
      'version time transitive',
    ],
    [
      'reports a read whose value does not match its version',
      'put a [0,9] 1; put b [0,9] 2; get a [0,9] 2',
      'value',
    ],
    [
      'reports a read that shows appends out of version order',
      'append a [0,9] 1; append b [0,9] 2; get ba [0,9] 2',
      'value',
    ],
    [
      'reports two different values for the same version',
      'append a [0,9] 1; get a [0,9] 1; get - [0,9] 1',
      'value',
    ],
    [
      'reports a cas that succeeded although the value did not match',
      'put a [0,9] 1; cas b c ok [0,9] 2',
      'value',
    ],
    [
      'reports a cas that failed although the value matched',
      'put a [0,9] 1; cas a c no [0,9] 1',
      'value',
    ],
    [
      'reports a key that reads as absent after it was written again',
      'put a [0,1] 1; delete [2,3] 2; put b [4,5] 3; get - [6,9] 3',
      'value',
    ],
    [
      'falls back to the search when only a pending write could explain a version',
      'get a [0,1] 1; put b [2,?]',
      'open',
    ],
  ])('%s', (_name, text, rules) => {
    expect(summarizeMonitorResult(text)).toBe(rules);
  });

  it.each([
    [
      'two deletes with different versions',
      'put a [0,1] 1; delete [2,3] 2; get - [4,5] 2; delete [6,7] 3',
    ],
    [
      'two appends of the same value',
      'append a [0,9] 2; append a [0,9] 1; get a [0,9] 1; get aa [0,9] 2',
    ],
    ['a cas that rewrites the current value', 'put a [0,1] 1; cas a a ok [2,3] 2; get a [4,5] 2'],
    ['a cas on a deleted key', 'delete [0,1] 1; cas - a ok [2,3] 2; cas - b no [4,5] 2'],
    ['a pending put that a read observed', 'put a [0,?]; put b [0,?]; get b [1,2] 1'],
    [
      'a pending append that a read observed',
      'put a [0,1] 1; append b [2,?]; append c [4,5] 3; get abc [6,7] 3',
    ],
    ['a pending cas that a read observed', 'cas - a [0,?]; get a [1,2] 1'],
    [
      'a pending delete that explains a gap in the versions',
      'put a [0,1] 1; delete [2,?]; put b [4,5] 3',
    ],
    ['pending operations that took no effect', 'put a [0,?]; get - [1,2] 0; delete [3,?]'],
  ])('accepts %s', (_name, text) => {
    expect(summarizeMonitorResult(text)).toBe('linearizable');
  });

  it(
    'agrees with the brute-force oracle and decides every history without pending operations',
    { tags: 'slow' },
    () => {
      const tally = compareWithOracle(subject, () => true, runs(8_000), 11);
      expect(tally.linearizable).toBeGreaterThan(runs(2_500));
      expect(tally.violation).toBeGreaterThan(runs(2_500));
      expect(tally.pending).toBeGreaterThan(runs(3_000));
      expect(tally.openCompleted).toBe(0);
      expect(tally.openLinearizable + tally.openViolation).toBeLessThan(500);
      for (const rule of ['impossible', 'twice', 'too-many', 'version', 'value']) {
        expect(tally.rules[rule]).toBeGreaterThan(runs(100));
      }
    },
  );

  it(
    'never accepts an original or corrupted certificate for a linearizable history',
    { tags: 'slow' },
    () => {
      let rejectedCount = 0;
      const operationIndex = fc.nat(8);
      const property = fc.property(
        versionedHistory,
        tamperings,
        operationIndex,
        ({ shape, operations }, changes, id) => {
          const model = versionedKv({ initial: shape.initial });
          const result = runMonitor(model, operations);
          if (result.kind !== 'violation') return;
          const relaxedHistory = operations.map((operation, index): VersionedOperation => {
            if (index !== id % operations.length) return operation;
            return {
              process: operation.process,
              input: operation.input,
              call: operation.call,
              return: null,
            };
          });
          const isLegal = isLinearizable(sequentialVersions(shape.initial), relaxedHistory);
          const { lines } = result.certificate;
          for (const forgedLines of [lines, applyTamperings(lines, changes)]) {
            if (findCertificateError(model, relaxedHistory, { lines: forgedLines }) !== undefined)
              rejectedCount++;
            else if (isLegal) throw new Error(JSON.stringify(forgedLines));
          }
        },
      );
      fc.assert(property, { numRuns: runs(6_000), seed: 12 });
      expect(rejectedCount).toBeGreaterThan(runs(1_500));
    },
  );

  it('the model increments the version only on successful writes, including pending ones', () => {
    const model = versionedKv({ initial: null });
    const versioned = (value: string | null, version: number): Versioned => ({ value, version });
    const cas: KvInput = { kind: 'cas', key: 'x', from: 'a', to: 'b' };
    expect(model.init()).toEqual(versioned(null, 0));
    expect(model.step(versioned('a', 3), cas, UNKNOWN)).toEqual(versioned('b', 4));
    expect(model.step(versioned('z', 3), cas, UNKNOWN)).toEqual(versioned('z', 3));
    expect(model.step(versioned('a', 3), cas, { value: true, version: 4 })).toEqual(
      versioned('b', 4),
    );
    expect(model.step(versioned('a', 3), cas, { value: true, version: 3 })).toBe(ILLEGAL);
    expect(model.step(versioned('a', 3), cas, { value: false, version: 3 })).toBe(ILLEGAL);
    expect(model.step(versioned('z', 3), cas, { value: false, version: 3 })).toEqual(
      versioned('z', 3),
    );
    const put: KvInput = { kind: 'put', key: 'x', value: 'a' };
    expect(model.step(versioned('a', 3), put, { value: null, version: 4 })).toEqual(
      versioned('a', 4),
    );
    expect(model.describeOperation?.(put, { value: null, version: 4 })).toBe(
      'put x "a" -> version 4',
    );
    expect(model.describeState?.(versioned(null, 2))).toBe('absent at version 2');
  });

  it('finds one corrupted result among 6,000 operations without searching', () => {
    const model = versionedKv({ initial: '' });
    let version = 0;
    const operations = generateLongHistory(6_000, 1, 3).map((operation): VersionedOperation => {
      if (operation.return === null) return operation;
      if (operation.input.kind !== 'get') version++;
      return {
        ...operation,
        call: operation.call - 8,
        output: { value: operation.output, version },
      };
    });
    const result = checkOperations(model, operations);
    if (result.verdict !== 'linearizable') throw new Error(result.verdict);
    expect(verifyWitness(model, operations, result.witness)).toBeUndefined();
    expect(result.states).toBe(0);
    const index = operations.findLastIndex(({ input }) => input.kind === 'get');
    const get = operations[index];
    if (get === undefined || get.return === null) throw new Error('there is no get');
    for (const output of [
      { value: get.output.value, version: get.output.version - 40 },
      { value: `${String(get.output.value)}z`, version: get.output.version },
    ]) {
      const corruptedHistory = operations.with(index, { ...get, output });
      expect(checkOperations(model, corruptedHistory)).toMatchObject({
        verdict: 'violation',
        states: 0,
      });
    }
  });
});
