/** Classifies the code that sends a request. */

/**
 * - `call`: a call of the current run, or work that it or a running instance started.
 * - `setup`: `reset`, `object` or `invariant`.
 * - `reaction`: other code that a step woke, such as a subscriber. Its requests are only delayed.
 * - `other`: all remaining code. Its requests are neither scheduled nor waited for.
 */
export type Party = 'call' | 'setup' | 'reaction' | 'other';

export const isTest = ({ party }: { readonly party: Party }): boolean =>
  party === 'call' || party === 'setup';

export interface Sender {
  readonly party: Party;
  readonly instance: { readonly isFenced: boolean } | undefined;
}

export const isFenced = ({ instance }: Sender): boolean => instance?.isFenced === true;
