import { expect, it } from 'vitest';
import { isRaceFile, parseRaceFile, serializeRaceFile } from '../../src/page/race-file.ts';

const VERSION_1 = JSON.stringify({
  format: 'porcupine-ts/race@1',
  name: 'cache',
  again: '[["get"]]',
  message: ['not linearizable', 'details'],
  others: [{ summary: 'hang: put', again: '[["put"]]', message: [] }],
});

it('migrates every finding of a race file of version 1', () => {
  expect(parseRaceFile(VERSION_1, 'cache.json')).toEqual({
    name: 'cache',
    summary: 'not linearizable',
    message: ['not linearizable', 'details'],
    scene: null,
    replay: '[["get"]]',
    others: [{ summary: 'hang: put', message: [], scene: null, replay: '[["put"]]' }],
  });
});

it('reads a race file as it was written', () => {
  const file = parseRaceFile(VERSION_1, 'cache.json');
  const text = serializeRaceFile(file);
  expect(isRaceFile(text)).toBe(true);
  expect(parseRaceFile(text, 'cache.json')).toEqual(file);
});

it.each([
  { format: 'porcupine-ts/race@3', replay: '[["get"]]' },
  { format: 'porcupine-ts/race@2', again: '[["get"]]' },
  { format: 'porcupine-ts/race@2', replay: '[["get"]]', others: [null] },
])('rejects the race file %j', (content) => {
  expect(() => parseRaceFile(JSON.stringify(content), 'x.json')).toThrow('x.json is not in the');
});
