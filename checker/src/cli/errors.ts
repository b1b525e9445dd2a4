/**
 * Defines the CLI's usage error and converts thrown errors to a common output format and an exit
 * code.
 */

import { AmbiguityError, FormatError } from '../formats/index.ts';
import { InitialValueError } from '../internal/formats.ts';
import { HistoryError } from '../index.ts';
import { EXIT } from './exit-codes.ts';
import type { ExitCode } from './exit-codes.ts';

/** An error that the user can fix, such as an invalid argument or an unreadable file. */
export class Refusal extends Error {
  readonly code: string;
  readonly where: string;

  constructor(code: string, message: string, where: string) {
    super(message);
    this.name = 'Refusal';
    this.code = code;
    this.where = where;
  }
}

/**
 * The object that `--json` prints for an error. It is plain data so that it can be sent between
 * threads.
 */
export interface ErrorOutput {
  readonly format: 'porcupine-ts/error@1';
  readonly code: string;
  readonly message: string;
  /**
   * The location of the error: `file:line:column`, a flag or a file name. Empty if there is no
   * location.
   */
  readonly where: string;
}

export function toErrorOutput(error: unknown): ErrorOutput {
  const createOutput = (code: string, message: string, where: string): ErrorOutput => ({
    format: 'porcupine-ts/error@1',
    code,
    message,
    where,
  });
  if (error instanceof FormatError) {
    return createOutput(error.code, error.message, `${error.file}:${error.line}:${error.column}`);
  }
  if (error instanceof AmbiguityError) return createOutput(error.code, error.message, '');
  if (error instanceof Refusal) return createOutput(error.code, error.message, error.where);
  if (error instanceof InitialValueError)
    return createOutput('arguments', error.message, '--initial');
  if (error instanceof HistoryError) {
    return createOutput(error.code, error.message, `operation ${error.where}`);
  }
  return createOutput('internal', error instanceof Error ? error.message : String(error), '');
}

export function exitCodeOf({ code }: ErrorOutput): ExitCode {
  if (code === 'ambiguous') return EXIT.unknown;
  return code === 'internal' || code === 'memory' ? EXIT.internal : EXIT.refused;
}
