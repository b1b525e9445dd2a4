// Near-miss twins: each replaces the rule that a planted bug replaces, looks like it, and is sound.
// A lab that fails one of them has raised a false alarm. The core knows none of them.

import { OPERATION_TWINS } from './twins/operation.ts';
import { PAXOS_TWINS } from './twins/paxos.ts';
import { PROGRESS_TWINS } from './twins/progress.ts';
import { READ_TWINS } from './twins/reads.ts';
import { STATE_TWINS } from './twins/state.ts';
import type { Twin } from './twins/twin.ts';

export const TWINS: readonly Twin[] = [
  ...PAXOS_TWINS,
  ...PROGRESS_TWINS,
  ...READ_TWINS,
  ...STATE_TWINS,
  ...OPERATION_TWINS,
];
