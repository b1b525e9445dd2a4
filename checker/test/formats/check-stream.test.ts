/** Tests that the result of a streamed history does not depend on its layout or its chunks. */

import { expect, it } from 'vitest';
import { checkTransactionText } from '../../src/formats/verdict/check-stream.ts';
import { decodeChunks } from '../../src/text/decode.ts';
import { simulate, toEdn } from '../transactions/simulate.ts';

const EVENTS = [
  ...simulate({ seed: 3, action: 'append', count: 12, clients: 3, keys: 2, staleShare: 0.5 }),
];
const LINES = EVENTS.map(toEdn);

const check = (text: string, size = text.length) =>
  checkTransactionText(() => text.match(new RegExp(`[^]{1,${size}}`, 'g')) ?? [], 'h', {
    isolation: 'strict-serializable',
  });

it.each([
  ['a vector on one line', `[${LINES.join('').replaceAll('\n', ' ')}]`],
  ['a list of records', `(${LINES.map((line) => `#jepsen.history.Op${line}`).join('')})`],
  [
    'brackets in comments, strings and characters',
    `; "{[\n#_[{:a 1}]${LINES.join('').replaceAll('{', '{:note ["}\\";" \\} \\"] ')}`,
  ],
  ['a brace in a string', LINES.join('').replaceAll('{', '{:note "}" ')],
  ['several vectors', LINES.map((line) => `[${line}]`).join('')],
  ['reversed lines', LINES.toReversed().join('')],
  ['indented JSON', JSON.stringify(EVENTS, null, 2)],
  ['JSON in an object', JSON.stringify({ history: EVENTS })],
])('reads %s in chunks of any size', (_, text) => {
  const { levels, counts } = check(LINES.join(''));
  expect(check(text)).toMatchObject({ verdict: 'violation', levels, counts });
  for (const size of [1, 7, 200]) expect(check(text, size)).toEqual(check(text));
});

it('locates the end of a file that is cut off', () => {
  expect(() => check(`${LINES.join('')}  {:type :ok`, 50)).toThrow('h:25:3: unclosed "{"');
  expect(() => check(`[${LINES.join('')}`, 50)).toThrow('h:1:1: unclosed "["');
});

it('stops reading soon after an event that is never closed', () => {
  function* open(): Generator<string> {
    yield '{:type :ok :value []}\n{:type :ok';
    for (let count = 0; count < 10; count++) yield `\n{:note "${'x'.repeat(2 ** 20)}"}`;
    throw new Error('read too far');
  }
  expect(() => checkTransactionText(open, 'h', {})).toThrow('h:2:1: unclosed "{"');
});

it('rejects a character that an ASCII chunk interrupts, and keeps a later byte-order mark', () => {
  const decode = (...chunks: string[]): string =>
    [...decodeChunks(() => chunks.map((chunk) => Buffer.from(chunk, 'latin1')))].join('');
  expect(() => decode('a\xc3', 'b', '\xa9')).toThrow('not valid UTF-8');
  expect(decode('a', 'b', '\xef\xbb\xbf', 'c')).toBe('ab\ufeffc');
});

it('decodes a character that spans chunks, and names the line of an invalid one', () => {
  const decode = (bytes: Buffer): string =>
    [...decodeChunks(() => [bytes.subarray(0, 5), bytes.subarray(5)])].join('');
  expect(decode(Buffer.from('a\nb\né'))).toBe('a\nb\né');
  expect(decode(Buffer.from('\ufeffabé', 'utf16le'))).toBe('abé');
  for (const text of ['a\nbcd\né!', 'a\nbcd\né'])
    expect(() => decode(Buffer.from(text, 'latin1'))).toThrow(expect.objectContaining({ line: 3 }));
  for (const text of ['a\nbcé!', 'a\nbcdeé!'])
    expect(() => decode(Buffer.from(text, 'latin1'))).toThrow(
      expect.objectContaining({
        column: text.indexOf('é') - 1,
        message: expect.stringContaining('not valid UTF-8'),
      }),
    );
});
