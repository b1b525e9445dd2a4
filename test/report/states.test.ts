import { expect, it } from 'vitest';
import { formatStates } from '../../src/report/outputs/states-text.ts';
import { tabulate } from '../../src/systems/shared/state-table.ts';

const log = (last: string) => [...Array.from({ length: 200 }, (_, nth) => `v${nth}`), last];
const TABLE = tabulate('', [
  ['n0', { role: 'leader', term: 4, log: log('a') }],
  ['n1', { role: 'follower', term: 4, log: log('b') }],
]);

it('a table of states marks the fields that differ, and shows long values where they do', () => {
  expect(formatStates(TABLE, 100).join('\n')).toMatchInlineSnapshot(`
    "
        role *      term  log *
    n0  'leader'    4     …v198', 'v199', 'a' ]
    n1  'follower'  4     …v198', 'v199', 'b' ]
    * differs between the rows"
  `);
});

it('a table of states that is too wide continues below', () => {
  const lines = formatStates(TABLE, 30);
  expect(lines.filter((line) => line.startsWith('n0'))).toHaveLength(2);
  expect(Math.max(...lines.map(({ length }) => length))).toBeLessThanOrEqual(30);
});
