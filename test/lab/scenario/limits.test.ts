// Very long strings, deep nesting and high-precision numbers must either parse exactly or be
// rejected with a position.

import { describe, expect, it } from 'vitest';
import * as z from 'zod';
import { readJson } from '../../../checker/src/text/json-parser.ts';
import { parseWithSchema } from '../../../src/lab/scenario/read.ts';
import { parseHistory } from '../../../src/kvpaxos/schemas/history.ts';

const anything = z.unknown();
const read = (text: string, name: string): unknown => parseWithSchema(anything, text, name);

describe('JSON strings', () => {
  it('parses a string of 12 million characters', { tags: 'slow' }, () => {
    const long = 'a"\\\n'.repeat(3_000_000);
    expect(readJson(JSON.stringify([long]))).toMatchObject({ value: [long] });
  });

  it.each(['["a', '["a\\"', '["a\nb"]', '["\\x"]'])(
    'rejects the unterminated or malformed string %j',
    (text) => {
      expect(readJson(text)).toMatchObject({
        offset: 1,
        expected: expect.stringContaining('closing quote on the same line'),
      });
    },
  );
});

describe('a file with more mistakes than zod can collect', { tags: 'slow' }, () => {
  const schema = z.object({ lists: z.array(z.array(z.number().min(0))) });
  it.each([0, 5000])('lists the first ones after %i valid items', (valid) => {
    const items = [...Array<number>(valid).fill(0), ...Array<number>(600_000).fill(-1)];
    expect(() => parseWithSchema(schema, JSON.stringify({ lists: [items] }), 'x.json')).toThrow(
      new RegExp(`^x.json:1:\\d+: lists.0.${String(valid)}: [^]*and many more$`),
    );
  });
});

describe('nesting in YAML', () => {
  const nestingError = 'nesting of at most 200 levels';
  it.each([
    ['brackets', '['.repeat(100_000)],
    ['lists in lists', `${'- '.repeat(20_000)}a`],
    [
      'maps in maps',
      Array.from({ length: 1000 }, (_, depth) => `${' '.repeat(depth)}a:`).join('\n'),
    ],
  ])('rejects more than 200 levels of %s', (_, text) => {
    expect(() => read(text, 'x.yaml')).toThrow(nestingError);
  });

  it('does not count brackets in strings and comments as nesting', () => {
    const brackets = '['.repeat(500);
    expect(read(`# ${brackets}\na: "${brackets}"\nb: x${brackets}\n`, 'x.yaml')).toStrictEqual({
      a: brackets,
      b: `x${brackets}`,
    });
    expect(read(`${'['.repeat(190)}${']'.repeat(190)}`, 'x.yaml')).toHaveLength(1);
  });
});

describe('numbers that would be rounded', () => {
  const [big, decimal] = ['1589367458073308289', '0.12345678901234567891'];
  it.each([
    [
      'x.json',
      `{"a": [1,\n ${big}]}`,
      `x.json:2:2: expected a number that JavaScript can represent exactly; got ${big}`,
    ],
    ['x.json', `{"a": ${decimal}}`, `x.json:1:7: `],
    ['x.json', '{"a": 1e999}', 'got 1e999'],
    [
      'x.yaml',
      `a:\n  - ${big}`,
      `x.yaml:2:5: expected a number that JavaScript can represent exactly; got ${big}`,
    ],
    ['x.yaml', `a: +${decimal}`, `got ${decimal}`],
  ])('reports the position of an inexact number in %s: %j', (name, text, message) => {
    expect(() => read(text, name)).toThrow(message);
  });

  it.each(['9007199254740991', '0.1', '0.30000000000000004', '1e21', '1.7976931348623157e308'])(
    'accepts %s, which parses without losing digits',
    (digits) => {
      expect(read(`{"a":${digits}}`, 'x.json')).toStrictEqual({ a: Number(digits) });
      expect(read(`a: ${digits}`, 'x.yaml')).toStrictEqual({ a: Number(digits) });
    },
  );

  it('accepts large integers as register values and event timestamps', () => {
    const event = { process: 0, type: 'invoke', time: 0, input: { kind: 'write', value: 7 } };
    const text = JSON.stringify({ format: 'linlab/history@1', events: [event] });
    const large = text.replace('7', big).replace('"time":0', `"time":${big}`);
    expect(parseHistory(large, 'x.json', 'register')).toStrictEqual([
      { ...event, time: Number(big), input: { kind: 'write', value: `#N ${big}` } },
    ]);
  });
});

it('reports the first problems in a history file and counts the rest', { tags: 'slow' }, () => {
  const events = Array.from({ length: 3000 }, () => '{"process":0,"type":"nope","time":0}');
  const text = `{"format":"linlab/history@1","events":[\n${events.join(',\n')}]}`;
  const parse = (): unknown => parseHistory(text, 'x', 'kv');
  expect(parse).toThrow(/^x:2:21: events\.0\.type: /);
  expect(parse).toThrow(/… and 2990 more$/);
});
