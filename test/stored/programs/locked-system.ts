// A simulated server that cannot restart after a crash. Its run record quotes the logged error.

import { defineSystem } from 'linlab';
import { journal } from './journal.ts';

const definition = journal('locked');

export const system = defineSystem({
  ...definition,
  node: { ...definition.node, entry: new URL('./locked-server.mjs', import.meta.url) },
  faults: ['crash'],
});
