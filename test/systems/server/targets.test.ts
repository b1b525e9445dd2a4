// Tests which nodes and links a fault selects.

import { expect, it } from 'vitest';
import { affectsLink } from '../../../src/systems/server/network.ts';
import { Targets } from '../../../src/systems/server/targets.ts';

it('simultaneous faults strike different followers, until one of them ends', async () => {
  const cluster = {
    nodes: Array(4),
    memberCount: 4,
    isSpare: () => false,
    probeLeader: async () => 1,
  };
  const targets = new Targets(cluster as never, false);
  const claim = (fault: number) => targets.claim(fault, 'follower', false);
  expect([await claim(7), await claim(8), await claim(9)]).toEqual([0, 2, 3]);
  targets.release(8);
  expect(await claim(10)).toBe(2);
});

it.each([
  [{}, '01 02 10 12 20 21'],
  [{ links: [{ from: 0, to: 1 }] }, '01'],
  [{ only: { direction: 'in' } }, '02 12'],
  [{ only: { direction: 'out' } }, '20 21'],
])('a link fault on node 2 with %j affects the links %s', (fields, expected) => {
  const affected = ['01', '02', '10', '12', '20', '21'].filter(([from, to]) =>
    affectsLink(fields as never, 2, Number(from), Number(to)),
  );
  expect(affected.join(' ')).toBe(expected);
});
