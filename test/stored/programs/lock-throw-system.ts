// A simulated server that cannot restart after a crash, and throws.

import { defineSystem } from 'linlab';
import { journal } from './journal.ts';

export const system = defineSystem({ ...journal('lock-throw'), faults: ['crash'] });
