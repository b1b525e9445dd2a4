// The list of all mutants. Each mutant is kvpaxos with one rule replaced, so the replica contains
// no mutant-specific code.

import type { Mutant } from './mutant.ts';
import { OPERATIONAL_MUTANTS } from './operational.ts';
import { PAXOS_MUTANTS } from './paxos.ts';
import { LIVENESS_MUTANTS } from './liveness.ts';
import { READ_MUTANTS } from './reads.ts';
import { STATE_MUTANTS } from './state.ts';

export const MUTANTS: readonly Mutant[] = [
  ...PAXOS_MUTANTS,
  ...LIVENESS_MUTANTS,
  ...READ_MUTANTS,
  ...STATE_MUTANTS,
  ...OPERATIONAL_MUTANTS,
];
