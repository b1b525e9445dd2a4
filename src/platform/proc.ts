// Reads /proc, where any entry may vanish or be unreadable. Paths are relative to /proc.

import { closeSync, openSync, readdirSync, readFileSync, readlinkSync, readSync } from 'node:fs';

function orElse<T>(fallback: T, read: () => T): T {
  try {
    return read();
  } catch {
    return fallback;
  }
}

export const readProc = (path: string): string =>
  orElse('', () => readFileSync(`/proc/${path}`, 'utf8'));

/** An open file, for frequent reads. Each read returns the start of its current contents. */
export class ProcFile {
  static readonly #buffer = Buffer.alloc(4096);
  readonly #file: number;

  /** Throws if the entry does not exist. */
  constructor(path: string) {
    this.#file = openSync(`/proc/${path}`, 'r');
  }

  /** Throws if the process is gone. */
  read(): string {
    const bytes = readSync(this.#file, ProcFile.#buffer, 0, ProcFile.#buffer.length, 0);
    return ProcFile.#buffer.toString('latin1', 0, bytes);
  }

  close(): void {
    closeSync(this.#file);
  }
}

export const listProc = (path: string): string[] => orElse([], () => readdirSync(`/proc/${path}`));

export function childrenOf(pid: number): number[] {
  const folder = `${String(pid)}/task`;
  return listProc(folder)
    .flatMap((thread) => readProc(`${folder}/${thread}/children`).match(/\d+/g) ?? [])
    .map(Number);
}

/** Returns the inodes of a process's sockets, or null if linlab may not inspect the process. */
export function socketsOf(pid: number): string[] | null {
  const folder = `${String(pid)}/fd`;
  const targets = listProc(folder).flatMap((fd) =>
    orElse([], () => [readlinkSync(`/proc/${folder}/${fd}`)]),
  );
  if (targets.length === 0) return null;
  return targets.flatMap((target) => /^socket:\[(\d+)\]$/.exec(target)?.[1] ?? []);
}
