import { randomInt } from 'node:crypto';

/** Returns a seed for a campaign whose options have none. It is short enough to type. */
export const defaultSeed = (): number => randomInt(2 ** 32);
