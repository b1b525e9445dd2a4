// Replaces the `default-seed.ts` of each package during tests, so that a failure can be repeated.

import { ROUND } from './round.ts';

export const defaultSeed = (): number => ROUND;
