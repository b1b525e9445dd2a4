/**
 * Tests the model-independent checks on the lines (proof steps) of a violation certificate. A stub
 * rejects every model-specific proof rule.
 */

import { describe, expect, it } from 'vitest';
import { START } from '../../src/proof/certificate.ts';
import { verifyCertificate } from '../../src/index.ts';
import type { CertificateStep } from '../../src/proof/certificate.ts';
import type { Operation } from '../../src/index.ts';

const operations: readonly Operation<string, string>[] = [
  { process: 0, input: 'a', output: '', call: 0, return: 1 },
  { process: 1, input: 'b', output: '', call: 2, return: 3 },
  { process: 2, input: 'c', call: 3, return: null },
  { process: 3, input: 'd', output: '', call: 9, return: 10 },
];

const claim = { operations, ids: [0, 1, 2] };

function verifyLines(...lines: readonly CertificateStep[]): string | undefined {
  return verifyCertificate(claim, { lines }, () => 'no rule');
}

function realTimeLine(before: number, after: number): CertificateStep {
  return { before, after, by: 'time', from: [], cites: [] };
}

function transitiveLine(
  before: number,
  after: number,
  ...from: readonly number[]
): CertificateStep {
  return { before, after, by: 'transitive', from, cites: [] };
}

describe('verifyCertificate', () => {
  it.each<[string, readonly CertificateStep[], RegExp]>([
    ['has no lines', [], /no lines/],
    ['does not end in a contradiction', [realTimeLine(0, 1)], /not a contradiction/],
    [
      'orders the start of the history before itself',
      [realTimeLine(START, START)],
      /did not return before/,
    ],
    [
      'orders an operation before the start of the history',
      [realTimeLine(0, START)],
      /did not return before/,
    ],
    ['reverses real-time order', [realTimeLine(1, 0)], /did not return before/],
    [
      'claims that a pending operation returned before another was called',
      [realTimeLine(2, 1)],
      /did not return before/,
    ],
    ['orders two operations by equal timestamps', [realTimeLine(1, 2)], /did not return before/],
    [
      'claims that an operation returned before its own call',
      [realTimeLine(0, 0)],
      /did not return before/,
    ],
    [
      'orders an operation from another partition',
      [realTimeLine(0, 3)],
      /not belong to this partition/,
    ],
    ['refers to a nonexistent operation', [realTimeLine(0, 7)], /not belong to this partition/],
    [
      'cites an operation from another partition',
      [{ ...realTimeLine(0, 1), cites: [3] }],
      /not belong to this partition/,
    ],
    ['uses a line as its own premise', [transitiveLine(0, 0, 0, 0)], /not an earlier line/],
    [
      'uses a later line as a premise',
      [transitiveLine(0, 0, 1, 1), realTimeLine(0, 1)],
      /not an earlier line/,
    ],
    [
      'has a negative premise index',
      [realTimeLine(0, 1), transitiveLine(0, 1, -1, 0)],
      /not an earlier line/,
    ],
    [
      'applies transitivity to one premise',
      [realTimeLine(0, 1), transitiveLine(0, 1, 0)],
      /two premises/,
    ],
    [
      'applies transitivity to three premises',
      [realTimeLine(0, 1), transitiveLine(0, 1, 0, 0, 0)],
      /two premises/,
    ],
    [
      'adds a third premise to a valid transitive step',
      [realTimeLine(START, 0), realTimeLine(0, 1), transitiveLine(START, 1, 0, 1, 1)],
      /two premises/,
    ],
    [
      'applies transitivity to premises that do not connect',
      [realTimeLine(0, 1), transitiveLine(0, 1, 0, 0)],
      /two premises/,
    ],
    [
      'starts a transitive step at the wrong operation',
      [realTimeLine(START, 0), realTimeLine(0, 1), transitiveLine(1, 1, 0, 1)],
      /two premises/,
    ],
    [
      'ends a transitive step at the wrong operation',
      [realTimeLine(START, 0), realTimeLine(0, 1), transitiveLine(START, 0, 0, 1)],
      /two premises/,
    ],
    [
      'uses a rule that the model does not define',
      [{ ...realTimeLine(0, 0), by: 'magic' }],
      /no rule/,
    ],
  ])('rejects a certificate that %s', (_, lines, expectedError) => {
    expect(verifyLines(...lines)).toMatch(expectedError);
  });

  it('reports the index and rule name of an invalid proof step', () => {
    expect(verifyLines(realTimeLine(0, 1), realTimeLine(1, 0))).toBe(
      'line 1 (time): the first operation did not return before the second was called',
    );
  });

  it('accepts valid proof steps once they end in a contradiction', () => {
    const lines = [realTimeLine(START, 0), realTimeLine(0, 1), transitiveLine(START, 1, 0, 1)];
    expect(verifyLines(...lines)).toMatch(/not a contradiction/);
    const end: CertificateStep = { before: 1, after: 1, by: 'spec', from: [2], cites: [0] };
    expect(verifyCertificate(claim, { lines: [...lines, end] }, () => undefined)).toBeUndefined();
  });
});
