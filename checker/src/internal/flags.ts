/** The flags of `check`, without its implementation. This is not a public API. */

export { addCheckFlags } from '../cli/flags.ts';
export type { CheckFlags } from '../cli/flags.ts';
