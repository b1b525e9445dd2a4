// Tests the proof rules that verify certificates of register violations.

import { describe, expect, it } from 'vitest';
import type { CertificateStep } from '../../src/proof/certificate.ts';
import { parse, findCertificateError } from './register-helpers.ts';

describe('register proof rules', () => {
  const line = (
    by: string,
    before: number,
    after: number,
    overrides: Partial<CertificateStep> = {},
  ): CertificateStep => ({
    before,
    after,
    by,
    from: [],
    cites: [],
    ...overrides,
  });
  const closeCycle = (
    first: CertificateStep,
    second: CertificateStep,
  ): readonly CertificateStep[] => [
    first,
    second,
    line('transitive', first.before, first.before, { from: [0, 1] }),
  ];
  it.each([
    [
      'orders two independent writes',
      'w 1 [2,3]; w 2 [0,1]; r 2 [4,5]',
      closeCycle(line('stage', 0, 1), line('time', 1, 0)),
    ],
    [
      'orders two reads of the same state',
      'w 1 [0,1]; r 1 [4,5]; r 1 [2,3]',
      closeCycle(line('stage', 1, 2), line('time', 2, 1)),
    ],
    [
      'ignores a pending write of the value that was read',
      'w 1 [2,3]; w 1 [0,?]; r 1 [0,1]',
      closeCycle(line('stage', 0, 2), line('time', 2, 0)),
    ],
    [
      'treats a write as part of the initial state',
      'w 1 [2,3]; w 2 [0,1]',
      closeCycle(line('initial', 0, 1), line('time', 1, 0)),
    ],
    [
      'ignores a write of the initial value',
      'r - [2,3]; w 2 [0,1]; w - [0,9]',
      closeCycle(line('initial', 0, 1), line('time', 1, 0)),
    ],
    [
      'uses the block rule without a premise',
      'w 1 [4,5]; r 1 [4,5]; w 2 [0,1]',
      closeCycle(line('block', 0, 2), line('time', 2, 0)),
    ],
    [
      'counts a pending cas as successful',
      'cas - 1 [0,?]; cas - 2 ok [1,2]',
      [line('two-successful-cas', 1, 1, { cites: [0] })],
    ],
    [
      'counts a failed cas as successful',
      'cas - 1 no [4,5]; cas - 2 ok [1,2]',
      [line('two-successful-cas', 1, 1, { cites: [0] })],
    ],
    [
      'counts one successful cas twice',
      'cas - 2 ok [1,2]',
      [line('two-successful-cas', 0, 0, { cites: [0] })],
    ],
    [
      'claims that the value of a pending write was never written',
      'w 1 [0,?]; r 1 [1,2]',
      [line('never-written', 1, 1)],
    ],
    ['applies the never-written rule to a write', 'w 1 [0,1]', [line('never-written', 0, 0)]],
    [
      'blames a failed cas that a pending write explains',
      'w 1 [0,1]; w 2 [2,?]; cas 1 3 no [3,4]',
      [line('time', 0, 2), line('held', 2, 2, { from: [0] })],
    ],
    [
      'blames a failed cas that a pending cas explains',
      'w 1 [0,1]; cas 1 2 [2,?]; cas 1 3 no [3,4]',
      [line('time', 0, 2), line('held', 2, 2, { from: [0] })],
    ],
    [
      'blames a failed cas that expected a different value',
      'w 1 [0,1]; cas 2 3 no [3,4]',
      [line('time', 0, 1), line('held', 1, 1, { from: [0] })],
    ],
    [
      'blames a failed cas whose expected value a write had replaced',
      'w 1 [0,1]; w 2 [2,3]; cas 1 3 no [4,5]',
      [line('time', 1, 2), line('held', 2, 2, { from: [0] })],
    ],
    [
      'blames a failed cas whose expected value another cas had replaced',
      'w 1 [0,1]; cas 1 2 ok [2,3]; cas 1 3 no [4,5]; r 2 [6,7]',
      [line('time', 0, 2), line('time', 2, 3), line('refused', 2, 2, { from: [0, 1] })],
    ],
    [
      'blames a failed cas that returned exactly when a write was called',
      'w 1 [0,1]; cas 1 3 no [3,4]; w 2 [4,5]',
      [line('time', 0, 1), line('held', 1, 1, { from: [0] })],
    ],
    [
      'blames a failed cas that may precede the write of its expected value',
      'w 1 [0,1]; cas 1 2 ok [2,9]; cas 2 3 no [3,4]; r 2 [6,7]',
      [line('time', 0, 2), line('time', 2, 3), line('refused', 2, 2, { from: [0, 1] })],
    ],
    [
      'treats a failed cas as a read of its expected value',
      'w 1 [0,1]; cas 1 2 no [2,2]; w 2 [0,9]; r 1 [0,3]',
      closeCycle(line('reads-from', 0, 1), line('time', 1, 0)),
    ],
  ] satisfies readonly (readonly [string, string, readonly CertificateStep[]])[])(
    'rejects a certificate that %s',
    (_name, text, lines) => {
      expect(findCertificateError(parse(text), { lines })).toBeDefined();
    },
  );
});
