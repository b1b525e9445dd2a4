// A simulated server whose campaign is undecided, because disk faults miss one of its files.

import { defineSystem } from 'linlab';
import { journal } from './journal.ts';

const definition = journal('outside');

export const system = defineSystem({
  ...definition,
  node: { ...definition.node, entry: new URL('./outside-server.mjs', import.meta.url) },
  faults: ['power-loss'],
});
