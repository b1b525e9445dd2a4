// Finds and signals all descendants of one child process. A process group is not enough, because
// `timeout`, PostgreSQL backends and daemons all leave their group. Without /proc, a daemon that
// has also left its parent is not found.

import type { ChildProcess } from 'node:child_process';
import { spawnSync } from 'node:child_process';
import { randomInt } from 'node:crypto';
import { setTimeout as wait } from 'node:timers/promises';
import { signalGroup } from './group.ts';
import { hasProc } from './host.ts';
import { readProc } from './proc.ts';
import type { ProcessStatus } from './process-table.ts';
import { allThreadsAre, earliestStartOf, listProcesses } from './process-table.ts';

const SIGNAL_TIMEOUT_MS = 10_000;
const POLL_MS = 2;

/** Thread states from ps(1). A thread in uninterruptible sleep (D or U) stops before it runs user code again. */
const EXITED = 'ZX';
const STOPPED = `TtDU${EXITED}`;

function send(pid: number, signal: NodeJS.Signals): void {
  try {
    process.kill(pid, signal);
  } catch {
    // The process has exited or belongs to another user. Its state shows whether the signal arrived.
  }
}

/**
 * Returns a random number that marks the descendants of one command. They inherit it as their soft RLIMIT_LOCKS,
 * which Linux has not enforced since 2.4. A daemon keeps that limit when it leaves its parent and its session,
 * closes its files and overwrites its environment, as Redis does.
 */
export const createTag = (): number => 2 ** 48 + randomInt(2 ** 48 - 1);

let canTag: boolean | undefined;

/**
 * Returns the command prefix that marks a process and its descendants with `tag` (see `createTag`).
 * The prefix is empty if `prlimit` does not work on this machine.
 */
export function tagPrefix(tag: number): readonly string[] {
  const options = [`--locks=${String(tag)}:`, '--'];
  canTag ??=
    hasProc && spawnSync('prlimit', [...options, 'true'], { stdio: 'ignore' }).status === 0;
  return canTag ? ['prlimit', ...options] : [];
}

export class ProcessTree {
  readonly #root: ChildProcess;
  readonly #tag: number | undefined;
  readonly #startTime: number;
  /** The processes by pid, as of the last scan. */
  #members = new Map<number, ProcessStatus>();

  /** `root` must just have been spawned with `detached: true`, so that it leads a new session. */
  constructor(root: ChildProcess, tag?: number) {
    this.#root = root;
    this.#tag = tag;
    this.#startTime = earliestStartOf(root.pid);
  }

  /**
   * The PID of the root process. Null once that process has been reaped, because an unrelated
   * process may then get its PID.
   */
  get #rootPid(): number | null {
    const { pid = null, exitCode, signalCode } = this.#root;
    return exitCode === null && signalCode === null ? pid : null;
  }

  /** The process IDs that the last scan found. */
  get pids(): number[] {
    return [...this.#members.keys()];
  }

  /** Finds the processes that currently belong to the tree, oldest first. */
  scan(): number[] {
    const candidates = listProcesses()
      .filter(({ startTime }) => startTime >= this.#startTime)
      .sort((left, right) => left.startTime - right.startTime);
    const members = new Set(candidates.filter((status) => this.#isMember(status)));
    // Iterating a Set also visits entries added during the loop, so this finds descendants at every
    // depth.
    for (const { pid, startTime } of members) {
      for (const child of candidates) {
        if (child.parent === pid && child.startTime >= startTime) members.add(child);
      }
    }
    const ordered = candidates.filter((status) => members.has(status));
    this.#members = new Map(ordered.map((status) => [status.pid, status]));
    return this.pids;
  }

  /**
   * Returns whether a process provably descends from the root. Names, ports and open files are not
   * used, because unrelated processes may share them.
   */
  #isMember({ pid, session, startTime }: ProcessStatus): boolean {
    if (session === this.#rootPid || this.#members.get(pid)?.startTime === startTime) return true;
    if (!hasProc) return false;
    const limit = /^Max file locks +(\d+) /m.exec(readProc(`${String(pid)}/limits`))?.[1];
    return Number(limit) === this.#tag;
  }

  #isIn(states: string, pid: number): boolean {
    return allThreadsAre(states, this.#members.get(pid) as ProcessStatus);
  }

  /** Pauses all processes in the tree. Resolves to the PIDs that still run after a timeout. */
  pause(): Promise<number[]> {
    return this.#repeatUntil(STOPPED, () => this.stop());
  }

  resume(): void {
    // Children continue first, because a parent such as `su` stops itself when it sees a stopped child.
    for (const pid of this.scan().reverse()) send(pid, 'SIGCONT');
    signalGroup(this.#rootPid, 'SIGCONT');
  }

  /** Kills all processes in the tree. Resolves to the PIDs that still exist after a timeout. */
  kill(): Promise<number[]> {
    return this.#repeatUntil(EXITED, () => {
      // Stop all processes first, so that none can react to the death of another, for example by
      // flushing its data.
      this.stop();
      for (const pid of this.scan().reverse()) send(pid, 'SIGKILL');
      signalGroup(this.#rootPid, 'SIGKILL');
    });
  }

  /** Sends SIGTERM to all processes once, as systemd does, and waits up to `withinMs` for them to exit. */
  async terminate(withinMs: number): Promise<void> {
    const pids = this.scan();
    const deadline = performance.now() + withinMs;
    for (const pid of pids) send(pid, 'SIGTERM');
    if (pids.length === 0) signalGroup(this.#rootPid, 'SIGTERM');
    const isRunning = (): boolean =>
      this.#rootPid !== null || this.scan().some((pid) => !this.#isIn(EXITED, pid));
    while (isRunning() && performance.now() < deadline) await wait(10 * POLL_MS);
  }

  /** Sends SIGSTOP to all processes in the tree without waiting for them to stop. */
  stop(): void {
    signalGroup(this.#rootPid, 'SIGSTOP');
    for (const pid of this.scan()) send(pid, 'SIGSTOP');
  }

  /**
   * Calls `signalAll` until every process is in one of `states` or a timeout expires. One call is
   * not enough, because a process may fork just before the signal arrives.
   */
  async #repeatUntil(states: string, signalAll: () => void): Promise<number[]> {
    const deadline = performance.now() + SIGNAL_TIMEOUT_MS;
    for (let delayMs = POLL_MS; ; delayMs *= 1.5) {
      signalAll();
      const signalled = this.#members;
      await wait(delayMs);
      const pending = this.scan().filter((pid) => !signalled.has(pid) || !this.#isIn(states, pid));
      if (pending.length === 0 || performance.now() > deadline) return pending;
    }
  }
}
