/** Returns a seed for a search whose options have none. */
export const defaultSeed = (): number => Math.floor(Math.random() * 1e6);
