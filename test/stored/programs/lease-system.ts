// Simulated servers that violate an invariant after a pause that outlasts a request for `state`.

import { defineSystem } from 'linlab';
import { get, journal } from './journal.ts';

export const system = defineSystem({
  ...journal('lease'),
  nodes: 3,
  faults: ['pause'],
  leader: (nodes) => Promise.any(nodes.map((node, index) => get(node, 'status').then(() => index))),
  state: (node) => get<{ lateRenewals: number }>(node, 'status'),
  invariants: {
    'no expired lease is renewed': (nodes) => nodes.every(({ state }) => state.lateRenewals === 0),
  },
});
