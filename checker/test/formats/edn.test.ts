/**
 * Tests the EDN reader: supported forms, error positions, and that invalid input throws only
 * `FormatError`.
 */

// @module-tag sampled

import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { formatEdn, ednToPlain, ednToScalar } from '../../src/formats/syntax/edn.ts';
import type { Edn } from '../../src/formats/syntax/edn.ts';
import { readForms } from '../../src/formats/syntax/edn-reader.ts';
import { FormatError } from '../../src/formats/index.ts';

const read = (text: string): Edn[] => readForms({ name: 'x.edn', text });
const texts = (text: string): string[] => read(text).map(formatEdn);

function errorOf(text: string): FormatError {
  try {
    read(text);
  } catch (error) {
    if (error instanceof FormatError) return error;
    throw error;
  }
  throw new Error(`expected a FormatError for ${text}`);
}

describe('EDN', () => {
  it.each([
    ['nil true false', ['nil', 'true', 'false']],
    ['1 -7 +3 0 12345678901234', ['1', '-7', '3', '0', '12345678901234']],
    ['29N 9007199254740993 0x1F 2r101', ['29', '#N 9007199254740993', '31', '5']],
    ['1.5 2e3 1.5M 4/2 2/4 1e999', ['1.5', '2000', '#M 1.5', '2', '#ratio 1/2', '##Inf']],
    ['##NaN ##-Inf', ['##NaN', '##-Inf']],
    [':a :b/c :type', [':a', ':b/c', ':type']],
    ['sym a.b/c -x + ->', ["'sym", "'a.b/c", "'-x", "'+", "'->"]],
    ['\\a \\newline \\u0041 \\( \\o101', ['\\a', '\\newline', '\\u0041', '\\(', '\\o101']],
    [String.raw`"a\"b\\c\n\u0041"`, [JSON.stringify('a"b\\c\nA')]],
    ['[1 [2] (3 4)] ()', ['[1 [2] [3 4]]', '[]']],
    ['#{3 1 2} {:b 1, :a 2}', ['#{1 2 3}', '{:a 2, :b 1}']],
    ['#inst "2020" #jepsen.history.Op{:f 1} #my/tag [1]', ['"2020"', '{:f 1}', '[1]']],
    ['1 ; one\n2 #_ 3 #_ #_ 4 5 6 [#_ 7] ,,, 8', ['1', '2', '6', '[]', '8']],
  ])('reads %s', (text, expected) => {
    expect(texts(text)).toEqual(expected);
  });

  it.each([
    ['[1 2', 1, 1, 'unclosed'],
    ['{:a 1 :b}', 1, 1, 'key'],
    ['1\n  ]', 2, 3, 'unmatched'],
    ['"abc', 1, 1, 'unclosed'],
    ['[1 "a\\q"]', 1, 6, '\\q'],
    ['[:a\n :]', 2, 2, 'colon'],
    ['[12ab]', 1, 2, '12ab'],
    ['#_', 1, 3, 'end'],
    ['#"regex"', 1, 1, '#'],
    ['\\unknown', 1, 1, 'unknown'],
    ['@x', 1, 1, '@x'],
    ['1/0', 1, 1, '1/0'],
  ])('rejects %s at position %i:%i', (text, line, column, message) => {
    const error = errorOf(text);
    expect([error.file, error.line, error.column]).toEqual(['x.edn', line, column]);
    expect(error.message).toContain(message);
  });

  it.each(['[', '{:a ', '#{', '#_ ', '#tag '])(
    'rejects deeply nested %s without overflowing the stack',
    (open) => {
      expect(errorOf(open.repeat(100_000)).message).toContain('nested deeper');
    },
  );

  it('converts distinct EDN values to distinct scalars', () => {
    const values = read(`1 "1" :1 nil "nil" "" 1.5 1.5M 1N 3/2 [1] "[1]" #{1} :a ":a" "'a" a`);
    const scalars = values.map(ednToScalar);
    const duplicates = scalars.filter((scalar, index) => scalars.indexOf(scalar) !== index);
    // 1 and 1N are the same number.
    expect(duplicates).toEqual([1]);
  });

  it('round-trips scalars through formatEdn', () => {
    const scalar = fc.oneof(fc.string(), fc.integer(), fc.boolean(), fc.constant(null));
    fc.assert(
      fc.property(fc.array(scalar), (values) => {
        expect(ednToPlain(read(formatEdn(values))[0] ?? null)).toEqual(values.map(ednToScalar));
      }),
    );
  });

  it('parses random text or throws a FormatError with a valid position', () => {
    const token = fc.constantFrom(
      ...'[](){}#_":;\\ \n,^@',
      ':a',
      '1',
      'nil',
      '#_',
      '#{',
      '"x"',
      '\\u',
    );
    const fragments = fc.array(fc.oneof(token, fc.string({ unit: 'binary', maxLength: 3 })));
    let rejectedCount = 0;
    fc.assert(
      fc.property(fragments, (parts) => {
        const text = parts.join('');
        try {
          read(text);
        } catch (error) {
          if (!(error instanceof FormatError)) throw error;
          rejectedCount++;
          const lines = text.split('\n');
          expect(error.line).toBeLessThanOrEqual(lines.length);
          expect(error.column).toBeLessThanOrEqual((lines[error.line - 1] ?? '').length + 1);
        }
      }),
      { numRuns: 3000 },
    );
    expect(rejectedCount).toBeGreaterThan(500);
  });
});
