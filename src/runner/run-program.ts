// Runs external programs, each in its own process group. Ctrl-C therefore does not reach them
// directly, and killing the group also kills their child processes.

import { Child } from '../platform/child.ts';

export interface ProgramResult {
  /** The exit code, or null if a signal terminated the process. */
  readonly code: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

export interface Program {
  readonly file: string;
  readonly argv: readonly string[];
  readonly cwd: string;
  readonly env: Readonly<Record<string, string | undefined>>;
}

/**
 * Runs a program until it exits, and kills it if `signal` aborts. Rejects if the program cannot be
 * started.
 */
export async function runProgram(
  { file, argv, cwd, env }: Program,
  signal: AbortSignal,
): Promise<ProgramResult> {
  let stdout = '';
  let stderr = '';
  const child = new Child(file, argv, {
    cwd,
    env: { ...env },
    detached: true,
    onOutput: (text) => (stderr += text),
  });
  child.process.stdout?.setEncoding('utf8').on('data', (text: string) => (stdout += text));
  child.process.stdin?.end();
  const onAbort = (): void => void child.kill().catch(() => undefined);
  signal.addEventListener('abort', onAbort);
  if (signal.aborted) onAbort();
  await child.ended;
  signal.removeEventListener('abort', onAbort);
  if (child.startError !== null) throw child.startError;
  return { code: child.process.exitCode, stdout, stderr };
}
