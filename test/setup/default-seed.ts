// Replaces the `default-seed.ts` of each package during tests, so that a failure can be repeated.

import { SEED } from '../support/seed.ts';

export const defaultSeed = (): number => SEED;
