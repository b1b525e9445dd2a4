// Describes what the operating system and the JavaScript runtime can do. No other file reads
// `process.platform`.

import { existsSync } from 'node:fs';

export const isLinux: boolean = process.platform === 'linux';
export const isWindows: boolean = process.platform === 'win32';

/** Whether /proc shows the threads and sockets of other processes. */
export const hasProc: boolean = isLinux && existsSync('/proc/self/stat');

/** Whether there are process groups, SIGSTOP, and a SIGTERM that a process can handle. */
export const hasSignals: boolean = !isWindows;

/** Says why this machine cannot inject a fault that needs a signal. Returns null for any other fault. */
export const missingSignalFor = (fault: string): string | null =>
  hasSignals || (fault !== 'pause' && fault !== 'restart')
    ? null
    : `the fault ${fault} needs ${fault === 'pause' ? 'SIGSTOP' : 'SIGTERM'}, which Windows lacks. Use WSL`;

/** Lists the faults for which `findReason` returns a reason. */
export const unavailableAmong = <Kind extends string>(
  kinds: readonly Kind[],
  findReason: (fault: Kind) => string | null,
): { fault: Kind; why: string }[] =>
  kinds.flatMap((fault) => {
    const why = findReason(fault);
    return why === null ? [] : { fault, why };
  });

export const isBun: boolean = 'bun' in process.versions;

/** Thrown for a feature that depends on parts of Node.js that Bun lacks. */
export class BunError extends Error {
  override readonly name = 'BunError';

  constructor(feature: string, remedy = 'Run this program with Node.js') {
    super(`${feature} does not work on Bun. ${remedy}`);
  }
}

/** Throws on Bun, where opening a ZeroMQ socket would crash the process. */
export function assertZeromqWorks(): void {
  if (isBun) throw new BunError('ZeroMQ, which kvpaxos uses,');
}

export function processExists(pid: number): boolean {
  try {
    process.kill(pid, 0);
    return true;
  } catch (error) {
    // EPERM means that the process exists but belongs to another user.
    return error instanceof Error && 'code' in error && error.code === 'EPERM';
  }
}
