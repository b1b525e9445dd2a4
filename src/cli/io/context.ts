// The context passed to every command: process I/O and a callback that sets the exit code.

import type { ExitCode } from '../../runner/exit-codes.ts';
import type { Io } from './io.ts';

export interface Context {
  readonly io: Io;
  /** Sets the exit code to use if the command returns without throwing. */
  readonly setExitCode: (code: ExitCode) => void;
}
