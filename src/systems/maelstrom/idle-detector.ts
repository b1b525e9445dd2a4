// Detects when a process and all its descendants are idle, meaning that every thread is blocked in
// the kernel. Linux exposes each thread's current system call and its timeout in /proc.

import { closeSync, existsSync, opendirSync, openSync, readdirSync, readSync } from 'node:fs';
import { hasProc } from '../../platform/host.ts';
import { ProcFile } from '../../platform/proc.ts';

/**
 * The numbers of the blocking system calls on one architecture, and the positions of their timeout
 * arguments.
 */
interface BlockingSyscalls {
  /** System calls that have no timeout. */
  readonly withoutTimeout: readonly number[];
  /**
   * Maps a system call to the index of its timeout argument in milliseconds. A negative value means
   * no timeout.
   */
  readonly timeoutMsIndex: Readonly<Record<number, number>>;
  /**
   * Maps a system call to the index of its `timespec` or `timeval` pointer. A null pointer means no
   * timeout.
   */
  readonly timeoutPointerIndex: Readonly<Record<number, number>>;
  readonly futex: number;
  readonly clockSleep: number;
}

/** From the kernel's tables of system calls (arch/x86/entry/syscalls, include/uapi/asm-generic/unistd.h). */
const BLOCKING_SYSCALLS: Readonly<Partial<Record<NodeJS.Architecture, BlockingSyscalls>>> = {
  x64: {
    // read, pause, accept, recvfrom, recvmsg, wait4, rt_sigsuspend, waitid, accept4
    withoutTimeout: [0, 34, 43, 45, 47, 61, 130, 247, 288],
    // poll, epoll_wait, epoll_pwait
    timeoutMsIndex: { 7: 2, 232: 3, 281: 3 },
    // select, nanosleep, rt_sigtimedwait, clock_nanosleep, pselect6, ppoll, epoll_pwait2
    timeoutPointerIndex: { 23: 4, 35: 0, 128: 2, 230: 2, 270: 4, 271: 2, 441: 3 },
    futex: 202,
    clockSleep: 230,
  },
  arm64: {
    withoutTimeout: [63, 202, 207, 212, 260, 133, 95, 242],
    timeoutMsIndex: { 22: 3 },
    timeoutPointerIndex: { 101: 0, 137: 2, 115: 2, 72: 4, 73: 2, 441: 3 },
    futex: 98,
    clockSleep: 115,
  },
};

/**
 * Longer sleeps are treated as background housekeeping and ignored, because no run lasts this long.
 */
const HOUSEKEEPING_MS = 30_000;

const TIMER_ABSTIME = 1;
const FUTEX_COMMANDS = 0x7f;
const FUTEX_WAIT = 0;
const FUTEX_CLOCK_REALTIME = 0x100;

const monotonicMs = (): number => Number(process.hrtime.bigint()) / 1e6;

/** Reads a `timespec` from another process's memory and converts it to milliseconds. */
function readTime(pid: number, address: string): number {
  const memory = openSync(`/proc/${String(pid)}/mem`, 'r');
  try {
    const bytes = Buffer.alloc(16);
    readSync(memory, bytes, 0, 16, BigInt(address));
    return Number(bytes.readBigInt64LE(0)) * 1000 + Number(bytes.readBigInt64LE(8)) / 1e6;
  } finally {
    closeSync(memory);
  }
}

/**
 * Returns the timeout of a futex wait. FUTEX_WAIT takes a relative timeout, and the other commands
 * take an absolute deadline.
 */
function futexTimeoutMs(
  pid: number,
  [, operation = '0', , timeoutPointer = '0']: readonly string[],
): number {
  if (Number(timeoutPointer) === 0) return Infinity;
  const time = readTime(pid, timeoutPointer);
  if ((Number(operation) & FUTEX_COMMANDS) === FUTEX_WAIT) return time;
  const isWallClock = (Number(operation) & FUTEX_CLOCK_REALTIME) !== 0;
  return time - (isWallClock ? Date.now() : monotonicMs());
}

/** Returns the timeout in milliseconds from a line of a `syscall` file, or null if the thread is busy. */
function timeoutOf(pid: number, line: string, syscalls: BlockingSyscalls): number | null {
  const [name = '', ...args] = line.split(' ');
  if (!/^\d/.test(name)) return null;
  const call = Number(name);
  if (syscalls.withoutTimeout.includes(call)) return Infinity;
  if (call === syscalls.futex) return futexTimeoutMs(pid, args);
  const ms = syscalls.timeoutMsIndex[call];
  if (ms !== undefined) {
    const timeoutMs = Number(args[ms]) | 0;
    return timeoutMs < 0 ? Infinity : timeoutMs;
  }
  const address = syscalls.timeoutPointerIndex[call];
  if (address === undefined) return null;
  if (Number(args[address]) === 0) return Infinity;
  const time = readTime(pid, args[address] ?? '0');
  const isAbsolute = call === syscalls.clockSleep && Number(args[1]) === TIMER_ABSTIME;
  return isAbsolute ? time - monotonicMs() : time;
}

interface Thread {
  readonly pid: number;
  readonly id: number;
  readonly syscall: ProcFile;
  readonly state: ProcFile;
  readonly schedule: ProcFile;
  /** Lists the thread's child processes. Null if the kernel does not provide this file. */
  readonly children: ProcFile | null;
}

/** Whether idle detection is supported on this operating system and architecture. */
export const canDetectIdle = hasProc && BLOCKING_SYSCALLS[process.arch] !== undefined;

/**
 * A zombie has exited but has not been reaped, so there is no need to wait for it to become idle.
 */
const isZombie = ({ state }: Thread): boolean => stateOf(state) === 'Z';

/** Returns the listed threads, or an empty list if their process has already exited. */
function threadsOrEmpty(threads: () => Thread[]): Thread[] {
  try {
    return threads();
  } catch {
    return [];
  }
}

/**
 * The kernel lists threads in the order in which they started. `readdirSync` would sort their IDs as
 * text, and a numeric order would be wrong too, because IDs wrap around.
 */
function threadIdsInStartOrder(pid: number): string[] {
  const directory = opendirSync(`/proc/${String(pid)}/task`);
  try {
    const ids: string[] = [];
    for (let entry = directory.readSync(); entry !== null; entry = directory.readSync())
      ids.push(entry.name);
    return ids;
  } finally {
    directory.closeSync();
  }
}

/** Inspects the threads of a process and its descendants to determine whether all are blocked. */
export class IdleDetector {
  /** The Go process whose clock linlab controls, if any. */
  goPid: number | null = null;
  /** The thread of that process that waits for the next timer, and its timeout, when last idle. */
  goTimer: { readonly thread: number; readonly ms: number } | null = null;
  readonly #pid: number;
  readonly #threads = new Map<string, Thread>();
  #goThreads: readonly Thread[] = [];
  /**
   * The non-main threads at the last full scan, and how many times they had been scheduled in
   * total. Null unless all were blocked without a timeout.
   */
  #idle: { readonly others: readonly Thread[]; readonly timeslices: number } | null = null;

  constructor(pid: number) {
    this.#pid = pid;
  }

  /**
   * Returns the milliseconds until a thread's timeout expires, Infinity if no thread has a timeout,
   * or null if any thread is busy. Throws if the process has exited. Timeouts in the process
   * `virtualTimePid` are ignored: it runs on virtual time, so its real-time wakeups change nothing.
   *
   * Threads are inspected one at a time, so a thread may wake another that was already seen asleep.
   * Each thread is therefore inspected twice. If it woke and went back to sleep in between, its
   * timeslice count has increased.
   */
  idleForMs(virtualTimePid: number): number | null {
    const syscalls = BLOCKING_SYSCALLS[process.arch];
    if (syscalls !== undefined && this.goPid !== null) return this.#inspectGo(this.goPid, syscalls);
    const mainThread = this.#thread(this.#pid, String(this.#pid));
    // Check the main thread first, because it is the most likely to be busy.
    const fields = readStatFields(mainThread.state);
    if (syscalls === undefined || fields[STATE] !== 'S') return null;
    const ms = timeoutOf(this.#pid, mainThread.syscall.read(), syscalls);
    if (ms === null) return null;
    const ownMs = this.#pid === virtualTimePid ? Infinity : ms;
    const areOthersIdle = this.#haveOthersStayedIdle(mainThread, Number(fields[THREADS]));
    const wakesMs = areOthersIdle
      ? ownMs
      : this.#scanAllThreads(mainThread, syscalls, virtualTimePid);
    return wakesMs !== null && wakesMs > HOUSEKEEPING_MS ? Infinity : wakesMs;
  }

  /**
   * Returns Infinity if the Go runtime has no runnable goroutine, and otherwise null. The second
   * thread is the runtime's monitor, which polls in real time. It may be about to wake another
   * thread, so it must be asleep once while the others are. Other threads sleep briefly while they
   * wait for each other, so only a wait in `epoll` counts as a timer.
   */
  #inspectGo(pid: number, syscalls: BlockingSyscalls): number | null {
    const threads = this.#goThreads.toSpliced(1, 1);
    const schedules = threads.map(({ schedule }) => schedule.read());
    const [, monitor] = this.#goThreads;
    if ((monitor !== undefined && !isAsleep(monitor)) || !threads.every(isAsleep)) return null;
    let timer: IdleDetector['goTimer'] = null;
    for (const thread of threads) {
      const call = thread.syscall.read();
      const ms = timeoutOf(pid, call, syscalls);
      if (ms === Infinity) continue;
      if (ms === null || ms === 0 || !(parseInt(call, 10) in syscalls.timeoutMsIndex)) return null;
      if (ms < (timer?.ms ?? Infinity)) timer = { thread: thread.id, ms };
    }
    const count = Number(readStatFields(this.#thread(pid, String(pid)).state)[THREADS]);
    if (count !== this.#goThreads.length) {
      this.#goThreads = threadIdsInStartOrder(pid).map((id) => this.#thread(pid, id));
      return null;
    }
    // The kernel updates a thread's run time when it blocks. If no run time changed, all threads
    // were blocked at the same moment.
    if (threads.some(({ schedule }, nth) => schedule.read() !== schedules[nth])) return null;
    this.goTimer = timer;
    return Infinity;
  }

  /**
   * Returns whether all non-main threads have stayed asleep since the last full scan, and no new
   * thread has started. This costs about a third of a full scan.
   */
  #haveOthersStayedIdle(mainThread: Thread, count: number): boolean {
    if (this.#idle === null || mainThread.children?.read() !== '') return false;
    const { others, timeslices } = this.#idle;
    try {
      return (
        count === others.length + 1 &&
        others.every(isAsleep) &&
        countTimeslices(others) === timeslices
      );
    } catch {
      // The thread count is unchanged, but one thread has exited and another has started.
      return false;
    }
  }

  #scanAllThreads(
    mainThread: Thread,
    syscalls: BlockingSyscalls,
    virtualTimePid: number,
  ): number | null {
    this.#idle = null;
    const threads = this.#threadsOf(this.#pid);
    if (this.#threads.size > threads.length) this.#closeAllExcept(new Set(threads));
    const others = threads.filter((thread) => thread !== mainThread);
    const timeslices = countTimeslices(others);
    const mainTimeslices = countTimeslices([mainThread]);
    let wakesMs = Infinity;
    let areIdle = true;
    for (const thread of threads) {
      const ms = timeoutOf(thread.pid, thread.syscall.read(), syscalls);
      if (ms === null) return null;
      if (thread.pid !== virtualTimePid) wakesMs = Math.min(wakesMs, ms);
      if (thread === mainThread) continue;
      areIdle &&= thread.pid === this.#pid && (thread.pid === virtualTimePid || ms === Infinity);
    }
    // A new thread may have started since the threads were listed.
    if (this.#threadsOf(this.#pid).some((thread) => !threads.includes(thread))) return null;
    if (!threads.every(isAsleep) || countTimeslices(threads) !== timeslices + mainTimeslices)
      return null;
    if (areIdle) this.#idle = { others, timeslices };
    return wakesMs;
  }

  #threadsOf(pid: number): Thread[] {
    const own = readdirSync(`/proc/${String(pid)}/task`).map((id) => this.#thread(pid, id));
    const children = own.flatMap(({ children }) => children?.read().match(/\d+/g) ?? []);
    const others = children.flatMap((child) =>
      threadsOrEmpty(() => this.#threadsOf(Number(child))),
    );
    return [...own, ...others.filter((thread) => !isZombie(thread))];
  }

  #thread(pid: number, id: string): Thread {
    let thread = this.#threads.get(id);
    if (thread === undefined) {
      const directory = `${String(pid)}/task/${id}`;
      const openFile = (name: string): ProcFile => new ProcFile(`${directory}/${name}`);
      const children = existsSync(`/proc/${directory}/children`) ? openFile('children') : null;
      const files = {
        syscall: openFile('syscall'),
        state: openFile('stat'),
        schedule: openFile('schedstat'),
      };
      thread = { pid, id: Number(id), ...files, children };
      this.#threads.set(id, thread);
    }
    return thread;
  }

  #closeAllExcept(kept: ReadonlySet<Thread>): void {
    for (const [id, thread] of this.#threads) {
      if (kept.has(thread)) continue;
      const { syscall, state, schedule, children } = thread;
      for (const file of [syscall, state, schedule, children]) file?.close();
      this.#threads.delete(id);
    }
  }

  close(): void {
    this.#closeAllExcept(new Set());
  }
}

/**
 * Only the state field distinguishes a sleeping thread from one that has been woken and is waiting
 * for a CPU.
 */
const isAsleep = ({ state }: Thread): boolean => stateOf(state) === 'S';

/**
 * Indexes into the `stat` fields that follow the command name (proc_pid_stat(5), fields 3 and 20).
 */
const STATE = 0;
const THREADS = 17;

function readStatFields(state: ProcFile): readonly string[] {
  const text = state.read();
  return text.slice(text.lastIndexOf(')') + 2).split(' ', THREADS + 1);
}

function stateOf(state: ProcFile): string | undefined {
  const text = state.read();
  return text[text.lastIndexOf(')') + 2];
}

/** Returns the total number of times that the threads have been scheduled on a CPU. */
function countTimeslices(threads: readonly Thread[]): number {
  return threads.reduce((sum, { schedule }) => sum + Number(schedule.read().split(' ')[2]), 0);
}
