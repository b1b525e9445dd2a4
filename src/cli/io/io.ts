// The CLI's interface to its process: streams, environment, working directory and signals. Entry
// points supply the real process and tests supply buffers, so commands must not use `process` for
// these.

import { randomUUID } from 'node:crypto';
import pc from 'picocolors';
import { maskSecrets, printable } from 'linlab/porcupine/internal/text';
import type { Workspace } from '../../runner/workspace.ts';
import { withoutSecrets } from '../../lab/run/secrets.ts';

export type OutputStream = NodeJS.WritableStream & {
  readonly isTTY?: boolean;
  readonly columns?: number;
  readonly fd?: number;
};

type Color = 'bold' | 'green' | 'red' | 'yellow';
export type Colors = Readonly<Record<Color, (text: string) => string>> & {
  readonly isColorSupported: boolean;
};

export interface Io extends Workspace {
  /** Receives command results only. */
  readonly stdout: OutputStream;
  /** Receives progress, warnings and errors. */
  readonly stderr: OutputStream;
  /** Set for `linlab`. The output of `kvpaxos` is the data and the keys that its user has asked for. */
  readonly masksSecrets?: boolean;
  /** Returns standard input in chunks. Without it, commands use `readStdin`. */
  readonly streamStdin?: () => AsyncIterable<Uint8Array>;
  /**
   * Enables graceful shutdown: the first interrupt aborts the returned signal, and the second exits
   * the process. Until this is called, any interrupt exits immediately. `message` is printed after
   * the abort; the default message says that the current case will finish first.
   */
  readonly listenForInterrupt: (message?: string) => AbortSignal;
  /**
   * From now on, a failed write to stdout or stderr loses its text instead of ending the process. A
   * server calls this, because its output is only a log.
   */
  readonly ignoreOutputErrors?: () => void;
  /** From now on, the process outlives its terminal. `nohup` cannot do this, as Node.js undoes it. */
  readonly ignoreHangup?: () => void;
}

const mask = (io: Io, text: string): string => (io.masksSecrets ? maskSecrets(text) : text);

function isSet(value: string | undefined): boolean {
  return value !== undefined && value !== '';
}

/**
 * A random placeholder for the escape character in linlab's color codes. The placeholder survives
 * sanitizing, and user-supplied text cannot forge it.
 */
const ESCAPE_PLACEHOLDER = `<${randomUUID()}>`;
const ESCAPE = '\u001b';

/**
 * Returns color functions for `stream`. Color support is detected separately for stdout and stderr.
 */
export function colorsFor(io: Io, stream: OutputStream): Colors {
  const { env } = io;
  const forceColor = env['FORCE_COLOR'];
  const isForced = isSet(forceColor) && forceColor !== '0';
  const isColorTerminal = stream.isTTY === true && env['TERM'] !== 'dumb';
  const colors = pc.createColors(!isSet(env['NO_COLOR']) && (isForced || isColorTerminal));
  const colorize = (color: Color) => (text: string) =>
    colors[color](printable(mask(io, text))).replaceAll(ESCAPE, ESCAPE_PLACEHOLDER);
  return {
    isColorSupported: colors.isColorSupported,
    bold: colorize('bold'),
    green: colorize('green'),
    red: colorize('red'),
    yellow: colorize('yellow'),
  };
}

/**
 * Sanitizes text so that embedded user data cannot send commands to a terminal or CI server, while
 * preserving linlab's own colors. All human-readable output must pass through this function.
 */
export function sanitizeOutput(text: string): string {
  return printable(text).replaceAll(ESCAPE_PLACEHOLDER, ESCAPE);
}

/** Prints a line to stdout. */
export function print(io: Io, text: string): void {
  io.stdout.write(`${sanitizeOutput(mask(io, text))}\n`);
}

/** Prints a line to stderr. */
export function printStderr(io: Io, text: string): void {
  io.stderr.write(`${sanitizeOutput(mask(io, text))}\n`);
}

/** Warns that an option was accepted but does nothing in this command. */
export function warnNoEffect(io: Io, option: string, reason: string): void {
  printStderr(io, `warning: ${option} has no effect: ${reason}`);
}

/**
 * Writes data to stdout unchanged, unless stdout is a terminal, in which case the data is
 * sanitized.
 */
export function printData({ stdout }: Io, text: string): void {
  stdout.write(stdout.isTTY === true ? sanitizeOutput(text) : text);
}

/**
 * Prints a CI workflow command without sanitizing it. The caller must escape the arguments as the
 * CI server requires.
 */
export function printCiCommand(io: Io, line: string): void {
  io.stdout.write(`${line}\n`);
}

/** Prints a command's `--json` result as a single line. */
export function printJson(io: Io, value: object): void {
  const json = JSON.stringify(io.masksSecrets ? withoutSecrets(value) : value);
  io.stdout.write(`${sanitizeOutput(json)}\n`);
}
