// Reads /proc, where any entry may vanish or be unreadable. Paths are relative to /proc.

import { readdirSync, readFileSync, readlinkSync } from 'node:fs';

function orElse<T>(fallback: T, read: () => T): T {
  try {
    return read();
  } catch {
    return fallback;
  }
}

export const readProc = (path: string): string =>
  orElse('', () => readFileSync(`/proc/${path}`, 'utf8'));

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
