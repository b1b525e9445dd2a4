// Runs external programs, each in its own process group. Ctrl-C therefore does not reach them
// directly, and killing the group also kills their child processes.

import { spawn } from 'node:child_process';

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

function killProcessGroup(pid: number | undefined): void {
  if (pid === undefined) return;
  try {
    process.kill(-pid, 'SIGKILL');
  } catch {
    // The process group has already exited.
  }
}

/**
 * Runs a program until it exits, and kills it if `signal` aborts. Rejects if the program cannot be
 * started.
 */
export function runProgram(
  { file, argv, cwd, env }: Program,
  signal: AbortSignal,
): Promise<ProgramResult> {
  return new Promise((resolve, reject) => {
    const child = spawn(file, argv, { cwd, env: { ...env }, detached: true });
    let [stdout, stderr] = ['', ''];
    child.stdout.on('data', (chunk: Buffer) => (stdout += chunk.toString()));
    child.stderr.on('data', (chunk: Buffer) => (stderr += chunk.toString()));
    child.stdin.end();
    const onAbort = (): void => killProcessGroup(child.pid);
    signal.addEventListener('abort', onAbort);
    if (signal.aborted) onAbort();
    child.on('error', reject);
    child.on('close', (code) => {
      signal.removeEventListener('abort', onAbort);
      resolve({ code, stdout, stderr });
    });
  });
}
