// The error for a problem that the user can correct.

import type { ExitCode } from './exit-codes.ts';
import { EXIT } from './exit-codes.ts';

/** An expected command failure, such as a bad argument, with a message for the user. */
export class CliError extends Error {
  override readonly name = 'CliError';
  /** A stable, machine-readable code, such as `arguments`, `system`, `file` or `disk`. */
  readonly code: string;
  /** The flag or path that caused the error, or null if there is none. */
  readonly where: string | null;
  readonly exitCode: ExitCode;

  constructor(
    code: string,
    message: string,
    where: string | null = null,
    exitCode: ExitCode = EXIT.refused,
  ) {
    super(message);
    this.code = code;
    this.where = where;
    this.exitCode = exitCode;
  }
}
