// Lists the processes of this machine, from /proc or else from `ps`.

import { spawnSync } from 'node:child_process';
import { hasProc, hasSignals } from './host.ts';
import { listProc, readProc } from './proc.ts';

export interface ProcessStatus {
  readonly pid: number;
  readonly state: string;
  readonly parent: number;
  /** The session, or the process group where `ps` is the source. */
  readonly session: number;
  /** Orders processes by age, and distinguishes those that had the same PID. */
  readonly startTime: number;
}

/** Reads the status of a process or thread. The result is empty if it no longer exists. */
function readStatus(path: string): ProcessStatus[] {
  const text = readProc(`${path}/stat`);
  if (text === '') return [];
  // The command name may itself contain spaces and parentheses.
  const fields = text.slice(text.lastIndexOf(')') + 2).split(' ', 20);
  return [
    {
      pid: parseInt(text, 10),
      state: fields[0] ?? '',
      parent: Number(fields[1]),
      session: Number(fields[3]),
      startTime: Number(fields[19]),
    },
  ];
}

function runPs(): ProcessStatus[] {
  const columns = ['pid', 'ppid', 'pgid', 'stat', 'lstart'].flatMap((name) => ['-o', `${name}=`]);
  const env = { ...process.env, LC_ALL: 'C', TZ: 'UTC' };
  const { stdout } = spawnSync('ps', ['-A', ...columns], { env });
  return [...String(stdout).matchAll(/^ *(\d+) +(\d+) +(\d+) +(\S)\S* +(.+)$/gm)].map(
    ([, pid, parent, group, state = '', started = '']) => ({
      pid: Number(pid),
      state,
      parent: Number(parent),
      session: Number(group),
      startTime: Date.parse(`${started} UTC`),
    }),
  );
}

/** The list is empty on Windows. */
export function listProcesses(): ProcessStatus[] {
  if (!hasProc) return hasSignals ? runPs() : [];
  return listProc('')
    .filter((name) => /^\d+$/.test(name))
    .flatMap(readStatus);
}

/** Returns a lower bound for the start times of a process and its descendants. */
export function earliestStartOf(pid: number | undefined): number {
  if (!hasProc) return 0;
  // The pids in a /proc that was mounted for another PID namespace would name other processes.
  if (readStatus('self')[0]?.pid !== process.pid) return Infinity;
  return readStatus(String(pid))[0]?.startTime ?? Infinity;
}

export function allThreadsAre(states: string, status: ProcessStatus): boolean {
  const folder = `${String(status.pid)}/task`;
  const threads = hasProc
    ? listProc(folder).flatMap((thread) => readStatus(`${folder}/${thread}`))
    : [status];
  return threads.every(({ state }) => states.includes(state));
}
