/**
 * What the command line may touch of the process around it, as one record: porcupine-ts.ts fills it with
 * the real thing. Nothing else in this room reads `process`.
 */

import { randomUUID } from 'node:crypto';
import { printable } from '../text/index.ts';

export interface OutputStream {
  readonly isTTY?: boolean;
  write(text: string): unknown;
}

export interface Io {
  /** Results only. */
  readonly stdout: OutputStream;
  /** Progress and errors. */
  readonly stderr: OutputStream;
  readonly readStdin: () => Promise<Uint8Array>;
  readonly env: Readonly<Record<string, string | undefined>>;
  /** Calls back at every interrupt until the function that it returns is called. */
  readonly onInterrupt: (listener: () => void) => () => void;
}

/** Stands for the escape character of our own colours: no text of a user can hold it. */
const OWN = `<${randomUUID()}>`;

const shown = (text: string): string => printable(text).replaceAll(OWN, '\u001b');

/** A line of results. */
export function print(io: Io, text: string): void {
  io.stdout.write(`${shown(text)}\n`);
}

/** The beginning of a line that the next `print` ends. */
export function printBeginning(io: Io, text: string): void {
  io.stdout.write(shown(text));
}

/** A line for the person who watches. */
export function tell(io: Io, text: string): void {
  io.stderr.write(`${shown(text)}\n`);
}

/** A file's text as it is; a terminal gets what can be shown there. */
export function printData({ stdout }: Io, text: string): void {
  stdout.write(stdout.isTTY === true ? printable(text) : text);
}

/** Colours only for a person who wants them. */
export function paint(io: Io, colour: 'red' | 'green' | 'yellow', text: string): string {
  const isWanted =
    io.stdout.isTTY === true && (io.env['NO_COLOR'] ?? '') === '' && io.env['TERM'] !== 'dumb';
  const code = { red: 31, green: 32, yellow: 33 }[colour];
  return isWanted ? `${OWN}[${code}m${printable(text)}${OWN}[39m` : text;
}

/** A clock line for the person who watches; nothing at all for anybody else. */
export interface StatusLine {
  show(text: string): void;
  end(): void;
}

export function statusLine({ stderr }: Io): StatusLine {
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

/** Prints warnings on standard error. */
export function warn(io: Io, warnings: readonly string[]): void {
  for (const warning of warnings) tell(io, `porcupine-ts: warning: ${warning}`);
}
