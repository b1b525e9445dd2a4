/** Tests that the history readers report every assumption that they make about ambiguous input. */

import { describe, expect, it } from 'vitest';
import { collectHints } from '../../src/formats/verdict/hints.ts';
import { checkFile, readHistory } from '../../src/formats/index.ts';
import { detectFormat } from '../../src/formats/read.ts';
import { writeHistory } from '../../src/formats/write.ts';
import type { ReadOptions } from '../../src/formats/index.ts';
import { generate } from '../generate/generate.ts';
import { checkSessionGuarantees } from '../../src/index.ts';
import { isRaceFile } from '../../src/page/race-file.ts';

const edn = (f: string, argument: string, response = argument, type = 'ok'): string =>
  `{:process 0 :type :invoke :f :${f} :value ${argument}} {:process 0 :type :${type} :f :${f} :value ${response}}\n`;

const json = (f: string, value: unknown, response: object = {}): string =>
  [{ type: 'invoke' }, { type: 'ok', ...response }]
    .map((event) => `${JSON.stringify({ process: 0, f, value, ...event })}\n`)
    .join('');

function check(text: string, options: ReadOptions = {}): { verdict: string; warnings: string } {
  const { result, warnings } = checkFile(readHistory(text, 'history', options));
  return { verdict: result.verdict, warnings: warnings.join('\n') };
}

const PASS = { verdict: 'linearizable', warnings: '' };

describe('reads of nil', () => {
  it.each([
    ['a transaction', edn('txn', '[[:w :x 1]]') + edn('txn', '[[:r :x nil] [:w :y 1]]')],
    ['JSON', json('write', 1) + json('read', null)],
    ['a set', edn('broadcast', '1') + edn('read', 'nil')],
  ])('a nil read after a write is a violation in %s', (_, text) => {
    expect(check(text)).toEqual({ verdict: 'violation', warnings: '' });
    expect(check(text, { nil: 'anything' }).verdict).toBe('linearizable');
  });

  it('a nil read of a set means that the set is empty', () => {
    expect(check(edn('read', 'nil') + edn('add', '1') + edn('read', 'nil', '#{1}'))).toEqual(PASS);
  });
});

describe('response values', () => {
  it.each([
    ['supplies the value of a write', edn('write', 'nil', '4') + edn('read', 'nil', '4')],
    [
      'supplies the value for a key',
      edn('write', '[1 nil]', '[1 4]') + edn('read', '[1 nil]', '[1 4]'),
    ],
    ['supplies the value of an enqueue', edn('enqueue', 'nil', '4') + edn('dequeue', 'nil', '4')],
    [
      'supplies the value of an indeterminate write',
      edn('write', 'nil', '4', 'info') +
        edn('read', 'nil', '4').replaceAll(':process 0', ':process 1'),
    ],
    ['is only an acknowledgement', edn('write', 'nil', ':ok') + edn('read', 'nil')],
    [
      'is a revision number',
      edn('write', '7', '1') + edn('write', 'nil', '2') + edn('read', 'nil'),
    ],
    ['omits a written value', edn('txn', '[[:w 1 4]]', '[[:w 1 nil]]') + edn('txn', '[[:r 1 4]]')],
    ['reports a failed cas', edn('cas', '[1 2]', 'false')],
    ['reports a failed acquire', edn('acquire', '1') + edn('acquire', '2', 'false')],
  ])('accepts a response that %s', (_, text) => {
    expect(check(text)).toEqual(PASS);
  });

  it.each([
    [
      'an indeterminate write of nil',
      edn('write', 'nil', '4') + edn('write', 'nil', 'nil', 'info'),
    ],
    ['a write of 4 whose response reports a write of 5', edn('txn', '[[:w 1 4]]', '[[:w 1 5]]')],
    ['expected a list of reads or writes', edn('txn', '[[:w 1 4] [:r 1 nil]]', 'nil')],
  ])('rejects an ambiguous response with "%s"', (message, text) => {
    expect(() => check(text)).toThrow(message);
  });
});

describe('counter and bank sums', () => {
  const max = Number.MAX_SAFE_INTEGER;

  it.each<[string, string, ReadOptions]>([
    ['a counter', edn('inc', `${max}`) + edn('inc', '2'), {}],
    ['a negative counter', edn('dec', '2'), { initial: -max }],
    ['a bank', edn('transfer', '{:from 0 :to 1 :amount 2}'), { initial: { 0: 2, 1: max } }],
  ])('rejects amounts whose sum can exceed 2^53 in %s', (_, text, options) => {
    expect(() => check(text, options)).toThrow('past 2^53');
  });

  it('applies the 2^53 limit to each key separately', () => {
    expect(check(edn('inc', `[1 ${max}]`) + edn('inc', '[2 2]'), { independent: true })).toEqual(
      PASS,
    );
  });

  it('suggests --initial only if a different initial value would explain a counter read', () => {
    const hints = (count: string) =>
      collectHints(
        readHistory(edn('add', '2') + edn('read', 'nil', count), 'x'),
        'impossible-count',
      );
    expect(hints('0')).toEqual([]);
    expect(hints('12')[0]?.text).toMatch(/--initial 10$/);
  });
});

describe('reader options', () => {
  const write = readHistory(edn('write', '1'), 'x');

  it.each<[string, string, ReadOptions]>([
    [
      '--nil has no effect: the lin-hist format',
      writeHistory(write, 'lin-hist'),
      { nil: 'anything' },
    ],
    ['--no-independent has no effect', writeHistory(write, 'linlab'), { independent: false }],
    ['--order has no effect', '0\t:invoke\t:write\t1\n', { order: 'time' }],
    ['--nil has no effect: the stack model', edn('push', '1'), { nil: 'anything' }],
    ['--failures has no effect', edn('acquire', '1'), { failures: 'observed' }],
  ])('an ignored option produces the warning "%s"', (warning, text, options) => {
    expect(check(text, options).warnings).toContain(warning);
  });

  it.each([
    ['a read of a missing key', edn('write', '1') + edn('read', 'nil', 'nil :error 20', 'fail')],
    [
      'a cas in JSON',
      json('write', 1) + json('cas', [1, 2], { type: 'fail', error: 'precondition-failed' }),
    ],
  ])('treats the failure of %s as a result to check when `failures` is "observed"', (_, text) => {
    expect(check(text, { failures: 'observed' }).verdict).toBe('violation');
  });

  it('the `initial` option sets the value of a register whose name is a string', () => {
    expect(check(json('txn', [['r', 'x', 0]]), { initial: { x: 0 } })).toEqual(PASS);
  });

  it('rejects invalid option values', () => {
    const typo = 'typo' as never;
    expect(() => check(edn('write', '1'), { nil: typo })).toThrow(
      'absent, anything, but received typo',
    );
    expect(() => checkSessionGuarantees([], { guarantees: [typo] })).toThrow('received typo');
    expect(() => generate('queue', { operations: 1, verdict: typo })).toThrow('received typo');
  });
});

it('detects the format when the `format` field is at the end of a long JSON file', () => {
  const events = Array.from({ length: 5000 }, () => ({ process: 0, type: 'ok' }));
  expect(detectFormat(JSON.stringify({ events, format: 'linlab/history@1' }), 'x')).toBe('linlab');
  expect(
    isRaceFile(JSON.stringify({ again: 'x'.repeat(500), format: 'porcupine-ts/race@1' })),
  ).toBe(true);
});
