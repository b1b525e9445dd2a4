// A simulated server that reads the zeros of a lost append as an entry.

import { defineSystem } from 'linlab';
import { journal } from './journal.ts';

export const system = defineSystem({ ...journal('zeros'), faults: ['power-loss'] });
