import { describe, expect, it } from 'vitest';
import { readBodyField } from '../../../src/race/services/data/body-field.ts';

describe('readBodyField', () => {
  it.each([
    ['a JSON field', '{"ref":"A-1"}', 'ref', 'A-1'],
    ['a nested JSON field', '{"ref":"outer","order":{"ref":"inner"}}', 'order.ref', 'inner'],
    ['an item of a JSON list', '{"items":[{"id":"a"},{"id":"b"}]}', 'items[1].id', 'b'],
    ['the number zero', '{"ref":0}', 'ref', '0'],
    ['every digit of a large number', '{"ref":9007199254740993}', 'ref', '9007199254740993'],
    ['a form field', 'amount=5&ref=a+b%26c', 'ref', 'a b&c'],
    ['a nested form field', 'ref=outer&order%5Bref%5D=inner', 'order.ref', 'inner'],
    ['a form field by its name with brackets', 'items[0][id]=a', 'items[0][id]', 'a'],
  ])('reads %s', (_, body, field, expected) => {
    expect(readBodyField(body, field)).toBe(expected);
  });

  it.each([
    ['the body is empty', '', 'ref'],
    ['the JSON is malformed', '{"ref":"a"', 'ref'],
    ['the parent is null', '{"order":null}', 'order.ref'],
    ['the parent is a string', '{"order":"abc"}', 'order.length'],
    ['the field is null', '{"ref":null}', 'ref'],
    ['the field is an object', '{"order":{"ref":"a"}}', 'order'],
    ['the field is empty', 'ref=&amount=5', 'ref'],
    ['only a JSON string looks like a form', '{"link":"x&ref=a&"}', 'ref'],
  ])('finds no value if %s', (_, body, field) => {
    expect(readBodyField(body, field)).toBeUndefined();
  });
});
