import { expect, it } from 'vitest';
import { isInNodeShare } from './node-versions.ts';

const versionsOf = (file: string, round: number) =>
  ['oldest', 'newest'].filter((share) => isInNodeShare(file, share, round)).join(' and ');

it.each([
  ['test/report/pages.integration.test.ts', ['oldest', 'oldest']],
  ['checker/test/race/services/mysql.realtime.test.ts', ['oldest', 'oldest']],
  ['checker/test/race/waiting.test.ts', ['newest', 'oldest']],
  ['test/systems/simulated/plan.integration.test.ts', ['newest', 'oldest']],
  ['test/systems/clocks/subprocess.integration.test.ts', Array(2).fill('oldest and newest')],
])('two rounds in a row run %s on %j', (file, expected) => {
  expect([versionsOf(file, 6), versionsOf(file, 7)].sort()).toEqual(expected);
  expect(isInNodeShare(file, 'repeated', 6)).toBe(expected[0] !== 'oldest');
});

it('a misspelled share is an error, not an empty selection', () => {
  expect(() => isInNodeShare('a.test.ts', 'new', 1)).toThrow('oldest, newest or repeated');
});
