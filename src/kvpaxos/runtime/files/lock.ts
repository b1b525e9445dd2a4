// A lock file that prevents two processes from using the same data directory. Node.js offers no
// lock that the operating system releases on exit, so a holder is considered dead when its Unix
// socket stops accepting connections.
//
// On a file system without sockets, the holder's process ID and start time are checked instead. A
// holder on another machine cannot be checked and is assumed to be alive.

import * as fs from 'node:fs';
import { hostname } from 'node:os';
import { dirname, join } from 'node:path';
import { processExists } from '../../../platform/host.ts';
import { CORRECT_DIRECTORY_RULES } from '../../protocol/directory-rules.ts';
import { FilesError } from './error.ts';
import { isListening, openHolderSocket, removeSocket } from './holder-socket.ts';
import { PRIVATE_FILE } from './modes.ts';
import { LOCK_FILE } from './names.ts';

/** Releases the directory lock. */
export type ReleaseLock = () => Promise<void>;

/** Returns a process's start time as given in `/proc`, or an empty string if it is unavailable. */
function readStartTime(pid: number): string {
  try {
    const stat = fs.readFileSync(`/proc/${String(pid)}/stat`, 'utf8');
    // Skip the second field, the program name in parentheses, which can contain any character.
    return stat.slice(stat.lastIndexOf(')') + 2).split(' ')[19] ?? '';
  } catch {
    return '';
  }
}

/** Returns the ID of this machine's current boot, or an empty string if it is unavailable. */
function bootId(): string {
  try {
    return fs.readFileSync('/proc/sys/kernel/random/boot_id', 'utf8').trim();
  } catch {
    return '';
  }
}

/** The space-separated fields of the lock file, in order. A field that is unknown is empty. */
interface Holder {
  readonly pid: string;
  readonly startTime: string;
  readonly boot: string;
  readonly host: string;
  readonly socket: string;
}

function parseHolder(text: string): Holder {
  const [pid = '', startTime = '', boot = '', host = '', socket = ''] = text.trimEnd().split(' ');
  return { pid, startTime, boot, host, socket };
}

type HolderState = 'dead' | 'alive' | 'elsewhere';

/** Whether a process with the lock holder's ID and start time exists. */
function holderProcessExists({ pid, startTime }: Holder): boolean {
  const number = Number(pid);
  if (!Number.isSafeInteger(number) || number <= 0 || !processExists(number)) return false;
  return startTime === '' || readStartTime(number) === startTime;
}

async function checkHolder(
  directory: string,
  holder: Holder,
  rules = CORRECT_DIRECTORY_RULES,
): Promise<HolderState> {
  const { boot, host, socket } = holder;
  const ownBoot = bootId();
  const isOwnHost = host === hostname();
  if (boot !== '' && ownBoot !== '') {
    if (boot !== ownBoot) return isOwnHost ? 'dead' : 'elsewhere';
  } else if (host !== '' && !(isOwnHost && boot === ownBoot)) {
    // Only Linux has a boot ID. WSL shares the host name of Windows, but not its sockets.
    return 'elsewhere';
  }
  if (socket === '') return holderProcessExists(holder) ? 'alive' : 'dead';
  const isSocketAlive = await isListening(directory, socket);
  return rules.isHolderGone(isSocketAlive, holderProcessExists(holder)) ? 'dead' : 'alive';
}

function throwLocked(path: string, { pid, host }: Holder, state: HolderState): never {
  const directory = dirname(path);
  if (state === 'elsewhere') {
    const advice = `if you are sure that the process has exited, delete ${path}`;
    const text = `this directory is locked by process ${pid} on ${host}, which cannot be checked from this machine; ${advice}`;
    throw new FilesError('locked', directory, text);
  }
  const advice = 'stop that process first, or give this replica its own directory';
  throw new FilesError('locked', directory, `process ${pid} uses this directory; ${advice}`);
}

/** Reads a text file. Returns null if the file does not exist. */
function readText(path: string): string | null {
  try {
    return fs.readFileSync(path, 'utf8');
  } catch (error) {
    if (error instanceof Error && 'code' in error && error.code === 'ENOENT') return null;
    throw error;
  }
}

/**
 * Removes a dead holder's lock file. If another process has acquired the lock in the meantime,
 * restores that lock and throws.
 */
function removeStaleLock(path: string, stalePath: string, text: string): void {
  try {
    fs.renameSync(path, stalePath);
  } catch {
    return;
  }
  const movedText = readText(stalePath);
  if (movedText !== null && movedText !== text) {
    fs.linkSync(stalePath, path);
    fs.rmSync(stalePath);
    throwLocked(path, parseHolder(movedText), 'alive');
  }
  fs.rmSync(stalePath);
}

function tryLink(tempPath: string, path: string): boolean {
  try {
    fs.linkSync(tempPath, path);
    return true;
  } catch (error) {
    if (error instanceof Error && 'code' in error && error.code === 'EEXIST') return false;
    throw error;
  }
}

/**
 * Describes the process that holds the directory lock, or returns null if there is no live holder.
 * Does not modify the directory.
 */
export async function describeLockHolder(directory: string): Promise<string | null> {
  const text = readText(join(directory, LOCK_FILE));
  if (text === null) return null;
  const holder = parseHolder(text);
  const state = await checkHolder(directory, holder);
  if (state === 'dead') return null;
  return `process ${holder.pid}${state === 'elsewhere' ? ` on ${holder.host}` : ''}`;
}

/**
 * Locks a directory. Throws a `FilesError` with code `locked` if any process, including this one,
 * already holds the lock.
 */
export async function lockDirectory(
  directory: string,
  rules = CORRECT_DIRECTORY_RULES,
): Promise<ReleaseLock> {
  const path = join(directory, LOCK_FILE);
  const tempPath = join(directory, `${LOCK_FILE}.${String(process.pid)}`);
  // Start listening before the lock file names the socket, or this process would appear dead.
  const socket = await openHolderSocket(directory);
  const fields = [process.pid, readStartTime(process.pid), bootId(), hostname(), socket.name ?? ''];
  try {
    fs.writeFileSync(tempPath, `${fields.join(' ')}\n`, { mode: PRIVATE_FILE });
    while (!tryLink(tempPath, path)) {
      const text = readText(path);
      if (text === null) continue;
      const holder = parseHolder(text);
      const state = await checkHolder(directory, holder, rules);
      if (state !== 'dead') throwLocked(path, holder, state);
      removeStaleLock(path, `${tempPath}.stale`, text);
      removeSocket(directory, holder.socket);
    }
  } catch (error) {
    socket.close();
    throw error;
  } finally {
    fs.rmSync(tempPath, { force: true });
  }
  return async () => {
    await fs.promises.rm(path, { force: true });
    socket.close();
  };
}
