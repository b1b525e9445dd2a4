/**
 * Tests the key-value proof rules with invalid certificates. Each certificate would be accepted if
 * one condition of a rule were missing.
 */

import { describe, expect, it } from 'vitest';
import { kv } from '../../src/index.ts';
import type { CertificateStep } from '../../src/proof/certificate.ts';
import { isLinearizable } from '../oracle.ts';
import { findCertificateError } from './kv-helpers.ts';
import { parse, sequentialKey } from './kv-histories.ts';

/**
 * Builds a certificate (a proof of a violation) around one proof step. If the step claims that A
 * precedes B, a second step claims that B precedes A in real time, which completes the
 * contradiction.
 */
function buildCertificate(
  by: string,
  before: number,
  after: number,
  cites: number[],
): readonly CertificateStep[] {
  const line: CertificateStep = { before, after, by, from: [], cites };
  if (before === after) return [line];
  const time: CertificateStep = { before: after, after: before, by: 'time', from: [], cites: [] };
  const cycle: CertificateStep = {
    before,
    after: before,
    by: 'transitive',
    from: [0, 1],
    cites: [],
  };
  return [line, time, cycle];
}

describe('key-value proof rules', () => {
  it.each([
    [
      'a never-written claim about a value that was written',
      'put a [0,1]; get a [2,3]',
      'never-written',
      1,
      1,
      [],
    ],
    [
      'a never-written claim about an initially absent key',
      'get - [0,1]',
      'never-written',
      0,
      0,
      [],
    ],
    [
      'a never-written claim about a key that either of two deletes removed',
      'put a [0,1]; delete [2,9]; delete [2,9]; get - [4,5]',
      'never-written',
      3,
      3,
      [],
    ],
    [
      'a never-written claim about the expected value of a failed cas',
      'cas z a no [0,1]',
      'never-written',
      0,
      0,
      [],
    ],
    [
      'a never-written claim about an empty string appended to an absent key',
      'append "" [0,1]; get "" [2,3]',
      'never-written',
      1,
      1,
      [],
    ],
    [
      'a never-written claim about a pending get',
      'get z [0,?]; put a [1,2]',
      'never-written',
      0,
      0,
      [],
    ],
    ['a never-written claim about a put', 'put a [0,1]', 'never-written', 0, 0, []],
    [
      'a claimed conflict between two consistent reads',
      'append a [0,1]; append b [2,3]; get a [0,9]; get ab [4,5]',
      'torn',
      2,
      2,
      [2, -1, 3],
    ],
    [
      'a claimed conflict between reads that split into appends in several ways',
      'append a [0,9]; append b [0,9]; append ab [0,9]; get ab [0,1]; get aba [2,3]',
      'torn',
      3,
      3,
      [3, -1, 4],
    ],
    [
      'a claimed conflict between reads of a value that was appended twice',
      'append a [0,9]; append a [0,9]; get a [0,1]; get aa [2,3]',
      'torn',
      2,
      2,
      [2, -1, 3],
    ],
    [
      'an ordering that confuses a put and an append of the same value',
      'put a [0,1]; append a [2,3]; get a [0,2]; get aa [4,5]',
      'stage',
      3,
      2,
      [3],
    ],
    [
      'a claimed conflict that treats a failed cas as a write',
      'put a [0,1]; cas z b no [2,3]; get a [4,5]',
      'torn',
      1,
      1,
      [1, -1, 2],
    ],
    [
      'an ordering between two reads of the same state',
      'put a [0,1]; get a [2,3]; get a [4,5]',
      'stage',
      2,
      1,
      [2],
    ],
    [
      'an ordering of appends that is the reverse of the observed order',
      'append a [0,1]; append b [2,3]; get ab [4,5]',
      'stage',
      1,
      0,
      [2],
    ],
    ['an ordering that cites no operation', 'put a [0,1]; get a [2,3]', 'stage', 1, 0, []],
    [
      'an ordering that cites a pending operation',
      'put a [0,?]; put b [1,2]; get b [3,4]',
      'initial',
      2,
      1,
      [0, -1, 1],
    ],
    [
      'a claim that a put derives from the initial value',
      'put a [0,1]; put b [2,3]',
      'initial',
      1,
      0,
      [1, -1, 0],
    ],
    [
      'an ordering that treats one write sequence as two',
      'append a [0,1]; append b [2,3]; get ab [4,5]',
      'initial',
      2,
      1,
      [2, -1, 2],
    ],
    [
      'an ordering that extends a write sequence with an unrelated put',
      'cas - a ok [0,1]; append b [2,3]; get ab [4,5]; put c [6,7]',
      'stage',
      2,
      0,
      [2, 3],
    ],
    [
      'an ordering that confuses a deleted key with the initially absent key',
      'get - [0,1]; put a [2,3]; delete [4,5]; get - [6,7]',
      'initial',
      3,
      1,
      [3, -1, 1],
    ],
    [
      'an ordering that assumes that a pending put took effect',
      'put a [0,?]; get - [1,2]',
      'initial',
      1,
      0,
      [1, -1, 0],
    ],
    [
      'an ordering that cites an earlier cas as the start of a write sequence',
      'cas - a ok [0,1]; append b [2,3]; get ab [4,5]; cas ab c ok [6,7]; append d [8,9]; get cd [10,11]',
      'initial',
      5,
      1,
      [5, 0, -1, 1],
    ],
    [
      'an ordering that attributes an absent key to one of two possible deletes',
      'put a [0,1]; delete [2,9]; delete [2,9]; get - [4,5]',
      'stage',
      1,
      3,
      [3],
    ],
    [
      'a claimed conflict between two reads of the initial state',
      'get - [0,9]; get - [0,9]',
      'torn',
      0,
      0,
      [0, -1, 1, -1],
    ],
    ['an unknown rule', 'put a [0,1]; put b [2,3]', 'order', 1, 0, [1, -1, 0]],
  ] as const)('rejects %s', (_name, text, by, before, after, cites) => {
    const operations = parse(text);
    expect(isLinearizable(sequentialKey(null), operations)).toBe(true);
    const lines = buildCertificate(by, before, after, [...cites]);
    expect(findCertificateError(kv({ initial: null }), operations, { lines })).toMatch(/^line 0 /);
  });
});
