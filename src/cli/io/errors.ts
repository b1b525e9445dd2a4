// Converts any error that a command throws to an exit code and an error object, which is printed as
// text or as JSON.

import { CommanderError } from 'commander';
import type { HistoryError } from 'linlab/porcupine';
import { InputError } from '../../base/input-error.ts';
import { isFatal } from '../../lab/run/fatal-error.ts';
import { HostError } from '../../lab/run/system.ts';
import { BunError } from '../../platform/host.ts';
import { CliError } from '../../runner/errors.ts';
import type { ErrorOutput } from '../../schemas/output.ts';
import type { ExitCode } from '../../runner/exit-codes.ts';
import { EXIT } from '../../runner/exit-codes.ts';

export interface Failure {
  readonly output: ErrorOutput;
  readonly exitCode: ExitCode;
  /** The stack trace for a bug report, or null for an expected error. */
  readonly stack: string | null;
}

function failure(
  code: string,
  message: string,
  where: string | null,
  exitCode: ExitCode,
  stack: string | null = null,
): Failure {
  return { output: { format: 'linlab/error@1', code, message, where }, exitCode, stack };
}

/**
 * Converts a usage error. The first quoted text in Commander's message is the offending argument:
 * `unknown option '--seeed'`.
 */
function usageFailure({ message }: CommanderError): Failure {
  const text = message.replace(/^error: /, '').replace(/\n/g, ' ');
  return failure('arguments', text, /'([^']+)'/.exec(text)?.[1] ?? null, EXIT.refused);
}

/**
 * Host error codes that indicate bad input: the user's system cannot be bundled or started, or the
 * host does not support it.
 */
const HOST_USAGE_ERROR_CODES = ['bundle', 'open', 'real-work', 'setup', 'start', 'unsupported'];

function hostFailure({ code, message }: HostError): Failure {
  if (code === 'interrupted') return failure(code, message, null, EXIT.interrupted);
  if (isFatal({ code })) return failure(code, message, null, EXIT.unknown);
  const isUsageError = HOST_USAGE_ERROR_CODES.includes(code);
  return failure(code, message, null, isUsageError ? EXIT.refused : EXIT.internal);
}

/**
 * The error codes that ZeroMQ and the operating system use for an endpoint that cannot be bound.
 */
const ADDRESS_CODES = ['EADDRINUSE', 'EADDRNOTAVAIL', 'EINVAL', 'ENODEV', 'EACCES'];

/** Converts a failure to bind an address. Returns null for any other error. */
function addressFailure(error: Error): Failure | null {
  const code = 'code' in error && typeof error.code === 'string' ? error.code : '';
  const address = 'address' in error && typeof error.address === 'string' ? error.address : null;
  if (address === null || !ADDRESS_CODES.includes(code)) return null;
  const text = `cannot listen on ${address}: ${error.message}. Check whether another process is using this address.`;
  return failure('port', text, address, EXIT.internal);
}

/**
 * Detects a `HistoryError` by its name, because importing the class for `instanceof` would load the
 * whole checker.
 */
function isHistoryError(error: unknown): error is HistoryError {
  return error instanceof Error && error.name === 'HistoryError';
}

/** Maps a thrown value to the error output and exit code. */
export function failureOf(error: unknown): Failure {
  if (error instanceof CommanderError) return usageFailure(error);
  if (error instanceof CliError) {
    return failure(error.code, error.message, error.where, error.exitCode);
  }
  if (error instanceof InputError) {
    const where = `${error.file}:${String(error.line)}:${String(error.column)}`;
    return failure(error.code, error.message, where, EXIT.refused);
  }
  if (isHistoryError(error)) {
    return failure('input', error.message, `event ${String(error.where)}`, EXIT.refused);
  }
  if (error instanceof HostError) return hostFailure(error);
  if (error instanceof BunError) return failure('unsupported', error.message, null, EXIT.refused);
  const address = error instanceof Error ? addressFailure(error) : null;
  if (address !== null) return address;
  const message = error instanceof Error ? error.message : String(error);
  const stack = error instanceof Error ? (error.stack ?? null) : null;
  return failure('internal', message, null, EXIT.internal, stack);
}
