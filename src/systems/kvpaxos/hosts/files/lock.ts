// Keeps two processes out of one directory: a file that names its holder. Node knows no lock that
// the system would release, so a dead holder is told by its socket, which nobody answers any more.
// Older software left no socket; there, and where a file system has none, it is the process id with
// its time of birth. Of a holder on another machine nothing can be told: it is taken to live.

import * as fs from 'node:fs';
import { hostname } from 'node:os';
import { dirname, join } from 'node:path';
import { SOUND_FOLDER_RULES } from '../../protocol/folder-rules.ts';
import { FilesError } from './error.ts';
import { isListening, listenIn, removeSocket } from './holder-socket.ts';

/** Lets go of the directory. */
export type Release = () => Promise<void>;

export const LOCK = 'lock';

/** When a process was born, in the system's own unit; empty where the system does not tell. */
function birthOf(pid: number): string {
  try {
    const stat = fs.readFileSync(`/proc/${String(pid)}/stat`, 'utf8');
    // The second field is the program's name in brackets; it may hold anything.
    return stat.slice(stat.lastIndexOf(')') + 2).split(' ')[19] ?? '';
  } catch {
    return '';
  }
}

function isAlive(pid: number): boolean {
  try {
    process.kill(pid, 0);
    return true;
  } catch (error) {
    // Somebody else's process is alive as well.
    return error instanceof Error && 'code' in error && error.code === 'EPERM';
  }
}

/** Names one start of this machine; empty where the system does not tell. */
function bootId(): string {
  try {
    return fs.readFileSync('/proc/sys/kernel/random/boot_id', 'utf8').trim();
  } catch {
    return '';
  }
}

/** What stands in the lock, in this order, with blanks between. Older software wrote the first two. */
interface Holder {
  readonly pid: string;
  readonly birth: string;
  readonly boot: string;
  readonly host: string;
  readonly socket: string;
}

function holderIn(text: string): Holder {
  const [pid = '', birth = '', boot = '', host = '', socket = ''] = text.trimEnd().split(' ');
  return { pid, birth, boot, host, socket };
}

type State = 'dead' | 'alive' | 'elsewhere';

/** Whether the process is there that has written the lock, as far as its number tells. */
function isSeen({ pid, birth }: Holder): boolean {
  const number = Number(pid);
  if (!Number.isSafeInteger(number) || number <= 0 || !isAlive(number)) return false;
  return birth === '' || birthOf(number) === birth;
}

async function stateOf(
  directory: string,
  holder: Holder,
  rules = SOUND_FOLDER_RULES,
): Promise<State> {
  const { boot, host, socket } = holder;
  if (boot !== '' && boot !== bootId()) return host === hostname() ? 'dead' : 'elsewhere';
  if (socket === '') return isSeen(holder) ? 'alive' : 'dead';
  const answers = await isListening(directory, socket);
  return rules.isHolderGone(answers, isSeen(holder)) ? 'dead' : 'alive';
}

function refuse(path: string, { pid, host }: Holder, state: State): never {
  const directory = dirname(path);
  if (state === 'elsewhere') {
    const advice = `if it is gone for good, remove ${path}`;
    const text = `process ${pid} on ${host} used this directory last, and cannot be asked from here; ${advice}`;
    throw new FilesError('locked', directory, text);
  }
  const advice = 'stop it first, or give this replica a directory of its own';
  throw new FilesError('locked', directory, `process ${pid} uses this directory; ${advice}`);
}

/** Null if it is not there any more. */
function readText(path: string): string | null {
  try {
    return fs.readFileSync(path, 'utf8');
  } catch (error) {
    if (error instanceof Error && 'code' in error && error.code === 'ENOENT') return null;
    throw error;
  }
}

/** Takes a dead holder's lock away. Whoever else had the same thought may have been quicker. */
function clear(path: string, aside: string, text: string): void {
  try {
    fs.renameSync(path, aside);
  } catch {
    return;
  }
  const moved = readText(aside);
  if (moved !== null && moved !== text) {
    fs.linkSync(aside, path);
    fs.rmSync(aside);
    refuse(path, holderIn(moved), 'alive');
  }
  fs.rmSync(aside);
}

function tryLink(own: string, path: string): boolean {
  try {
    fs.linkSync(own, path);
    return true;
  } catch (error) {
    if (error instanceof Error && 'code' in error && error.code === 'EEXIST') return false;
    throw error;
  }
}

/** Who uses a directory, in words; null for nobody. Changes nothing. */
export async function userOf(directory: string): Promise<string | null> {
  const text = readText(join(directory, LOCK));
  if (text === null) return null;
  const holder = holderIn(text);
  const state = await stateOf(directory, holder);
  if (state === 'dead') return null;
  return `process ${holder.pid}${state === 'elsewhere' ? ` on ${holder.host}` : ''}`;
}

/** Locks a directory for this process. Throws FilesError `locked` while another, or this, has it. */
export async function lockDirectory(
  directory: string,
  rules = SOUND_FOLDER_RULES,
): Promise<Release> {
  const path = join(directory, LOCK);
  const own = join(directory, `${LOCK}.${String(process.pid)}`);
  // It listens before the lock says so.
  const socket = await listenIn(directory);
  const words = [process.pid, birthOf(process.pid), bootId(), hostname(), socket.name ?? ''];
  try {
    fs.writeFileSync(own, `${words.join(' ')}\n`);
    while (!tryLink(own, path)) {
      const text = readText(path);
      if (text === null) continue;
      const holder = holderIn(text);
      const state = await stateOf(directory, holder, rules);
      if (state !== 'dead') refuse(path, holder, state);
      clear(path, `${own}.stale`, text);
      removeSocket(directory, holder.socket);
    }
  } catch (error) {
    socket.close();
    throw error;
  } finally {
    fs.rmSync(own, { force: true });
  }
  return async () => {
    await fs.promises.rm(path, { force: true });
    socket.close();
  };
}
