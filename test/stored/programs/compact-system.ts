// A simulated server that loses its entries in a custom fault.

import { defineSystem } from 'linlab';
import { get, journal } from './journal.ts';

export const system = defineSystem({
  ...journal('compact'),
  faults: [],
  customFaults: { compact: { apply: ({ node }) => get(node, 'compact') } },
  rules: {
    async 'an added entry is listed'({ acknowledged, nodes }) {
      const entries = await get<string[]>(nodes[0], 'list');
      return acknowledged('add').every(({ args }) => entries.includes(args.entry));
    },
  },
});
