/**
 * Streams, environment variables and signals for the CLI. Commands use the `Io` interface, and only
 * the entry point accesses `process`.
 */

import { printable } from '../internal/text.ts';
import type { CheckOutput, LostOutput } from './check-output.ts';
import type { ErrorOutput } from './errors.ts';

export type JsonOutput = CheckOutput | LostOutput | ErrorOutput;

export interface OutputStream {
  readonly isTTY?: boolean;
  write(text: string): unknown;
}

export interface Io {
  /** Receives results only. */
  readonly stdout: OutputStream;
  /** Receives progress and error messages. */
  readonly stderr: OutputStream;
  /** Resolves when standard output has passed on everything written to it. */
  readonly flush?: () => Promise<unknown>;
  readonly readStdin: () => AsyncIterable<Uint8Array> | Iterable<Uint8Array>;
  readonly env: Readonly<Record<string, string | undefined>>;
  /** Registers an interrupt listener and returns a function that removes it. */
  readonly onInterrupt: (listener: () => void) => () => void;
  /** Set by a program that runs `check` as its own command. */
  readonly host?: {
    readonly name: string;
    /** Prints a result in the program's format. See `CheckReport` for `conflictEvents`. */
    readonly printJson: (output: JsonOutput, conflictEvents: readonly number[]) => void;
  };
}

/**
 * Stands in for the escape character of our color codes while output is sanitized. The placeholder
 * is random so that user text cannot contain it.
 */
const ESCAPE_PLACEHOLDER = `<${Math.random()}${Math.random()}>`;

const sanitize = (text: string): string => printable(text).replaceAll(ESCAPE_PLACEHOLDER, '\u001b');

/** Groups the digits of an integer. The first call of `toLocaleString` takes longer than a small check. */
export const formatInteger = (value: number): string =>
  String(value).replace(/\B(?=(?:\d{3})+$)/g, ',');

/** Prints a line on standard output. */
export function print(io: Io, text: string): void {
  io.stdout.write(`${sanitize(text)}\n`);
}

/** Prints text on standard output without a newline. The next `print` completes the line. */
export function printInline(io: Io, text: string): void {
  io.stdout.write(sanitize(text));
}

/** Prints a line on standard error. */
function printStderr(io: Io, text: string): void {
  io.stderr.write(`${sanitize(text)}\n`);
}

/**
 * Writes file content to standard output. Control characters are sanitized only if the output is a
 * terminal.
 */
export async function printData({ stdout, flush }: Io, chunks: Iterable<string>): Promise<void> {
  for (const text of chunks) {
    stdout.write(stdout.isTTY === true ? printable(text) : text);
    await flush?.();
  }
}

/** Colors `text` if standard output is a terminal, unless `NO_COLOR` is set or `TERM` is `dumb`. */
export function colorize(io: Io, color: 'red' | 'green' | 'yellow', text: string): string {
  const useColor =
    io.stdout.isTTY === true && (io.env['NO_COLOR'] ?? '') === '' && io.env['TERM'] !== 'dumb';
  const code = { red: 31, green: 32, yellow: 33 }[color];
  return useColor
    ? `${ESCAPE_PLACEHOLDER}[${code}m${printable(text)}${ESCAPE_PLACEHOLDER}[39m`
    : text;
}

/** A progress line that updates in place. It prints nothing unless standard error is a terminal. */
export interface StatusLine {
  show(text: string): void;
  end(): void;
}

export function createStatusLine({ stderr }: Io): StatusLine {
  let isShown = false;
  return {
    show(text) {
      if (stderr.isTTY !== true) return;
      stderr.write(`\r\u001b[K${printable(text)}`);
      isShown = true;
    },
    end() {
      if (isShown) stderr.write('\r\u001b[K');
      isShown = false;
    },
  };
}

/** Prints a line on standard error, after the name of the program. */
export function printMessage(io: Io, text: string): void {
  printStderr(io, `${io.host?.name ?? 'porcupine-ts'}: ${text}`);
}

/** Prints warnings on standard error. */
export function warn(io: Io, warnings: readonly string[]): void {
  for (const warning of warnings) printMessage(io, `warning: ${warning}`);
}
