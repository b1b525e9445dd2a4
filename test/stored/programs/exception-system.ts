// A simulated server that throws an uncaught exception without any fault.

import { defineSystem } from 'linlab';
import { journal } from './journal.ts';

export const system = defineSystem({ ...journal('exception'), faults: [] });
