import { describe, expect, it } from 'vitest';
import { readHistory } from '../../src/formats/index.ts';

const nested = (depth: number): string => '['.repeat(depth) + ']'.repeat(depth);

describe.each([
  ['events', (value: string) => `[{"process":0,"type":"invoke","f":"write","value":${value}}]`],
  ['rows', (value: string) => `{"client":0,"op":"write","value":${value},"start":0,"end":1}\n`],
])('JSON %s', (_, fileWith) => {
  it('are refused with the position of a value that is nested too deeply', () => {
    expect(() => readHistory(fileWith(nested(20_000)), 'h.json')).toThrow(
      /1:\d+: .*at most 1000 levels/,
    );
  });

  it('may have any number of brackets in a string', () => {
    expect(readHistory(fileWith(`"${nested(20_000)}"`), 'h.json').operations).toHaveLength(1);
  });
});
