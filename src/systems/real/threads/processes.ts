// Finds the processes of a node that support thread dumps. Their executable and libraries identify the runtime.

import { closeSync, openSync, readSync } from 'node:fs';
import { childrenOf, readProc, socketsOf } from '../../../platform/proc.ts';

export type RuntimeName = 'go' | 'java' | 'node' | 'python';

export interface ServerProcess {
  readonly pid: number;
  readonly runtime: RuntimeName;
  readonly isStopped: boolean;
}

const SECTION_NAMES_MAX = 2 ** 16;

/** Looks for Go's sections in a 64-bit ELF file. Neither `strip` nor `-ldflags='-s -w'` removes them. */
function isGoProgram(pid: number): boolean {
  let file: number | undefined;
  const read = (position: bigint, length: number): Buffer => {
    const bytes = Buffer.alloc(Math.min(length, SECTION_NAMES_MAX));
    readSync(
      (file ??= openSync(`/proc/${String(pid)}/exe`, 'r')),
      bytes,
      0,
      bytes.length,
      position,
    );
    return bytes;
  };
  try {
    const header = read(0n, 64);
    const offset = header.readUInt16LE(0x3a) * header.readUInt16LE(0x3e);
    const section = read(header.readBigUInt64LE(0x28) + BigInt(offset), 64);
    const names = read(section.readBigUInt64LE(0x18), section.readUInt32LE(0x20));
    return names.includes('.go.buildinfo') || names.includes('.gopclntab');
  } catch {
    return false;
  } finally {
    if (file !== undefined) closeSync(file);
  }
}

function runtimeOf(pid: number): RuntimeName | null {
  if (isGoProgram(pid)) return 'go';
  const maps = readProc(`${String(pid)}/maps`);
  if (maps.includes('/libjvm.so')) return 'java';
  if (/\/(?:node|nodejs|libnode\.so[.\d]*)$/m.test(maps)) return 'node';
  return /\/(?:lib)?python\d[^/\n]*$/m.test(maps) ? 'python' : null;
}

/** A launcher, such as `go run` or `npm start`, has a child and no network socket. */
function isLauncher(pid: number): boolean {
  if (childrenOf(pid).length === 0) return false;
  const tables = ['tcp', 'tcp6', 'udp', 'udp6'].map((name) =>
    readProc(`${String(pid)}/net/${name}`),
  );
  return !socketsOf(pid)?.some((inode) => tables.some((table) => table.includes(` ${inode} `)));
}

/** Without a handler, a signal would end the process and might leave a core file. */
export function catchesSignal(pid: number, signal: number): boolean {
  const mask = /^SigCgt:\s*(\w+)/m.exec(readProc(`${String(pid)}/status`))?.[1] ?? '0';
  return ((BigInt(`0x${mask}`) >> BigInt(signal - 1)) & 1n) === 1n;
}

export const serverProcessesOf = (pids: readonly number[]): ServerProcess[] =>
  pids.flatMap((pid) => {
    const runtime = runtimeOf(pid);
    if (runtime === null || isLauncher(pid)) return [];
    return { pid, runtime, isStopped: /^State:\s*T/m.test(readProc(`${String(pid)}/status`)) };
  });
