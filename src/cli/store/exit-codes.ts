// The exit codes of the `kvpaxos` command. They are linlab's numbers, with the store's meanings.

import { EXIT } from '../../runner/exit-codes.ts';

export const STORE_EXIT = {
  success: EXIT.linearizable,
  /** A definite failure, such as an absent key, a failed comparison or a damaged directory. */
  failure: EXIT.violation,
  /** The operation may have taken effect, or the command could not find its answer. */
  unknown: EXIT.unknown,
  /** Bad arguments or input. */
  refused: EXIT.refused,
  /** The program or its environment failed. */
  internal: EXIT.internal,
  interrupted: EXIT.interrupted,
} as const;
