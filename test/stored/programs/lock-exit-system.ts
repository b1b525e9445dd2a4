// A simulated server that cannot restart after a crash, and exits with code 1.

import { defineSystem } from 'linlab';
import { journal } from './journal.ts';

export const system = defineSystem({ ...journal('lock-exit'), faults: ['crash'] });
