// What a front end supplies so that a campaign can read and write files.

import { maskSecrets, printable } from 'linlab/porcupine/internal/text';

export interface Workspace {
  /** Receives warnings. */
  readonly stderr: { write(text: string): unknown };
  /** Reads standard input to the end. */
  readonly readStdin: () => Promise<Uint8Array>;
  readonly env: Readonly<Record<string, string | undefined>>;
  /**
   * The absolute working directory. Path arguments and printed paths are relative to this
   * directory.
   */
  readonly cwd: string;
  /** The command that starts this program, such as `npx linlab`, for use in printed hints. */
  readonly command: string;
}

export function warn({ stderr }: Pick<Workspace, 'stderr'>, text: string): void {
  stderr.write(`${printable(maskSecrets(text))}\n`);
}

/** Reports an exception that cost only a part of the output. */
export function warnOfOmission(io: Pick<Workspace, 'stderr'>, part: string, error: unknown): void {
  warn(io, `warning: omitted ${part} after an exception: ${String(error)}`);
}

/** Returns the columns that output should fit. A file or a pipe has no limit, unless `COLUMNS` sets one. */
export const terminalWidth = (
  stream: { readonly columns?: number },
  env: Readonly<Record<string, string | undefined>>,
): number => stream.columns || Number(env['COLUMNS']) || Infinity;
