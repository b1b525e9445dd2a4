// @module-tag sampled

import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { printable } from '../../src/text/printable.ts';
import {
  HOSTILE_TEXT,
  findControlSequences,
  READABLE,
} from '../../../test/support/hostile-text.ts';

/** Generates strings from fragments of terminal escapes and CI commands. */
const text = fc
  .array(
    fc.oneof(
      fc.string({ unit: 'binary', maxLength: 3 }),
      fc.constantFrom(
        '##',
        '#',
        '[',
        'vso[',
        '::',
        ':',
        'error',
        '\n',
        '\r\n',
        '\r',
        ' ',
        '\u00a0',
      ),
      fc.constantFrom('\u001b', '\u009b', '\u202e', '\ud800', '\\'),
    ),
    { maxLength: 12 },
  )
  .map((parts) => parts.join(''));

describe('printable', () => {
  it('escapes all terminal and CI commands', () => {
    expect(findControlSequences(HOSTILE_TEXT)).not.toEqual([]);
    fc.assert(
      fc.property(text, (input) => {
        expect(findControlSequences(printable(input))).toEqual([]);
      }),
    );
  });

  it('escaping twice gives the same text as escaping once', () => {
    fc.assert(
      fc.property(text, (input) => {
        expect(printable(printable(input))).toBe(printable(input));
      }),
    );
  });

  it('escaped JSON parses to the original value', () => {
    fc.assert(
      fc.property(text, (input) => {
        expect(JSON.parse(printable(JSON.stringify({ given: input })))).toEqual({ given: input });
      }),
    );
  });

  it('keeps letters, emoji, tabs, line breaks and colons', () => {
    const kept = `${READABLE}\n\tnote : 1 #[x] std::vector::at ::1 ## [link]\n::\n`;
    expect(printable(kept)).toBe(kept);
  });
});
