// Whether a process and all that it has started have nothing to do until somebody asks them for something: all of
// their threads wait in the kernel. Linux tells in /proc for what, and until when.

import { closeSync, existsSync, openSync, readdirSync, readSync } from 'node:fs';

/** System calls in which a thread waits for others, by their numbers; each with where it says for how long. */
interface Waits {
  /** Waits for as long as it takes. */
  readonly endless: readonly number[];
  /** The argument is a number of milliseconds, negative for no end. */
  readonly byMs: Readonly<Record<number, number>>;
  /** The argument is the address of seconds and parts of a second, zero for no end. */
  readonly byAddress: Readonly<Record<number, number>>;
  readonly futex: number;
  readonly clockSleep: number;
}

/** From the kernel's tables of system calls (arch/x86/entry/syscalls, include/uapi/asm-generic/unistd.h). */
const WAITS: Readonly<Partial<Record<NodeJS.Architecture, Waits>>> = {
  x64: {
    // read, pause, accept, recvfrom, recvmsg, wait4, rt_sigsuspend, waitid, accept4
    endless: [0, 34, 43, 45, 47, 61, 130, 247, 288],
    // poll, epoll_wait, epoll_pwait
    byMs: { 7: 2, 232: 3, 281: 3 },
    // select, nanosleep, rt_sigtimedwait, clock_nanosleep, pselect6, ppoll, epoll_pwait2
    byAddress: { 23: 4, 35: 0, 128: 2, 230: 2, 270: 4, 271: 2, 441: 3 },
    futex: 202,
    clockSleep: 230,
  },
  arm64: {
    endless: [63, 202, 207, 212, 260, 133, 95, 242],
    byMs: { 22: 3 },
    byAddress: { 101: 0, 137: 2, 115: 2, 72: 4, 73: 2, 441: 3 },
    futex: 98,
    clockSleep: 115,
  },
};

/** Whoever sleeps longer does some housekeeping of its own: no run lasts as long. */
const HOUSEKEEPING_MS = 30_000;

const TIMER_ABSTIME = 1;
const FUTEX_COMMANDS = 0x7f;
const FUTEX_WAIT = 0;
const FUTEX_CLOCK_REALTIME = 0x100;

const monotonicMs = (): number => Number(process.hrtime.bigint()) / 1e6;

/** Seconds and nanoseconds in another process's memory, in milliseconds. */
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

/** A wait for others that share memory: all but the plain one end at a time of day. */
function futexEnd(pid: number, [, operation = '0', , until = '0']: readonly string[]): number {
  if (Number(until) === 0) return Infinity;
  const time = readTime(pid, until);
  if ((Number(operation) & FUTEX_COMMANDS) === FUTEX_WAIT) return time;
  const isDate = (Number(operation) & FUTEX_CLOCK_REALTIME) !== 0;
  return time - (isDate ? Date.now() : monotonicMs());
}

/** A file of a thread, which tells something new whenever it is read. */
class Told {
  static readonly #buffer = Buffer.alloc(256);
  readonly #file: number;

  constructor(path: string) {
    this.#file = openSync(path, 'r');
  }

  read(): string {
    const bytes = readSync(this.#file, Told.#buffer, 0, Told.#buffer.length, 0);
    return Told.#buffer.toString('latin1', 0, bytes);
  }

  close(): void {
    closeSync(this.#file);
  }
}

interface Thread {
  readonly pid: number;
  readonly syscall: Told;
  readonly state: Told;
  readonly schedule: Told;
  /** The processes that it has started; some kernels do not tell. */
  readonly children: Told | null;
}

/** Whether this system tells what threads do. */
export const tellsSleep = process.platform === 'linux' && WAITS[process.arch] !== undefined;

/** Nobody waits for what has ended and was not taken note of. */
const isOver = ({ state }: Thread): boolean => stateOf(state) === 'Z';

/** What is gone by now has nothing to do. */
function unlessGone(threads: () => Thread[]): Thread[] {
  try {
    return threads();
  } catch {
    return [];
  }
}

/** Looks at the threads of a process, and of those that it has started. */
export class Sleeper {
  readonly #pid: number;
  readonly #threads = new Map<string, Thread>();
  /** The threads beside the first when all slept last, if none had a time to wake at, and how often they had run. */
  #idle: { readonly others: readonly Thread[]; readonly turns: number } | null = null;

  constructor(pid: number) {
    this.#pid = pid;
  }

  /**
   * Milliseconds until one of them wakes by itself, Infinity where none does; null while one does something.
   * `timed`: the process that has the lab's time, which wakes by itself only for what changes nothing. Throws where
   * the process is gone.
   *
   * Threads are looked at one after the other, and one may wake another that was seen asleep. So each is looked at
   * twice: who was awake in between has run until it slept again, and is known from how often threads ran.
   */
  look(timed: number): number | null {
    const waits = WAITS[process.arch];
    const first = this.#thread(this.#pid, String(this.#pid));
    // It is the one that works, most of the time.
    const facts = factsOf(first.state);
    if (waits === undefined || facts[STATE] !== 'S') return null;
    const ms = this.#sleepOf(first, waits);
    if (ms === null) return null;
    const ownMs = this.#pid === timed ? Infinity : ms;
    const isAlone = this.#hasWorkedAlone(first, Number(facts[THREADS]));
    const wakesMs = isAlone ? ownMs : this.#lookAtAll(first, waits, timed);
    return wakesMs !== null && wakesMs > HOUSEKEEPING_MS ? Infinity : wakesMs;
  }

  /** Whether the first thread, which sleeps, has woken none and started none. It takes a third of a look at all. */
  #hasWorkedAlone(first: Thread, count: number): boolean {
    if (this.#idle === null || first.children?.read() !== '') return false;
    const { others, turns } = this.#idle;
    try {
      return count === others.length + 1 && others.every(isAsleep) && turnsOf(others) === turns;
    } catch {
      // One has ended, and another one begun.
      return false;
    }
  }

  #lookAtAll(first: Thread, waits: Waits, timed: number): number | null {
    this.#idle = null;
    const threads = this.#threadsOf(this.#pid);
    if (this.#threads.size > threads.length) this.#forgetAllBut(new Set(threads));
    const others = threads.filter((thread) => thread !== first);
    const [turns, ownTurns] = [turnsOf(others), turnsOf([first])];
    let wakesMs = Infinity;
    let areIdle = true;
    for (const thread of threads) {
      const ms = this.#sleepOf(thread, waits);
      if (ms === null) return null;
      if (thread.pid !== timed) wakesMs = Math.min(wakesMs, ms);
      if (thread === first) continue;
      areIdle &&= thread.pid === this.#pid && (thread.pid === timed || ms === Infinity);
    }
    // One may have started another between the list and the look at it.
    if (this.#threadsOf(this.#pid).some((thread) => !threads.includes(thread))) return null;
    if (!threads.every(isAsleep) || turnsOf(threads) !== turns + ownTurns) return null;
    if (areIdle) this.#idle = { others, turns };
    return wakesMs;
  }

  #threadsOf(pid: number): Thread[] {
    const own = readdirSync(`/proc/${String(pid)}/task`).map((id) => this.#thread(pid, id));
    const children = own.flatMap(({ children }) => children?.read().match(/\d+/g) ?? []);
    const others = children.flatMap((child) => unlessGone(() => this.#threadsOf(Number(child))));
    return [...own, ...others.filter((thread) => !isOver(thread))];
  }

  #thread(pid: number, id: string): Thread {
    let thread = this.#threads.get(id);
    if (thread === undefined) {
      const folder = `/proc/${String(pid)}/task/${id}`;
      const told = (name: string): Told => new Told(`${folder}/${name}`);
      const children = existsSync(`${folder}/children`) ? told('children') : null;
      const itself = { syscall: told('syscall'), state: told('stat'), schedule: told('schedstat') };
      thread = { pid, ...itself, children };
      this.#threads.set(id, thread);
    }
    return thread;
  }

  /** Milliseconds until a thread that waits wakes by itself; null where it does something. */
  #sleepOf({ pid, syscall }: Thread, waits: Waits): number | null {
    const [name = '', ...given] = syscall.read().split(' ');
    if (!/^\d/.test(name)) return null;
    const call = Number(name);
    if (waits.endless.includes(call)) return Infinity;
    if (call === waits.futex) return futexEnd(pid, given);
    const ms = waits.byMs[call];
    if (ms !== undefined) {
      const left = Number(given[ms]) | 0;
      return left < 0 ? Infinity : left;
    }
    const address = waits.byAddress[call];
    if (address === undefined) return null;
    if (Number(given[address]) === 0) return Infinity;
    const time = readTime(pid, given[address] ?? '0');
    const isMoment = call === waits.clockSleep && Number(given[1]) === TIMER_ABSTIME;
    return isMoment ? time - monotonicMs() : time;
  }

  #forgetAllBut(kept: ReadonlySet<Thread>): void {
    for (const [id, thread] of this.#threads) {
      if (kept.has(thread)) continue;
      const { syscall, state, schedule, children } = thread;
      for (const told of [syscall, state, schedule, children]) told?.close();
      this.#threads.delete(id);
    }
  }

  close(): void {
    this.#forgetAllBut(new Set());
  }
}

/** Only this tells a thread that is being woken, and has no processor yet, from one that sleeps. */
const isAsleep = ({ state }: Thread): boolean => stateOf(state) === 'S';

/** Places among the fields of `stat` that follow the program's name (proc_pid_stat(5), fields 3 and 20). */
const STATE = 0;
const THREADS = 17;

function factsOf(state: Told): readonly string[] {
  const told = state.read();
  return told.slice(told.lastIndexOf(')') + 2).split(' ', THREADS + 1);
}

function stateOf(state: Told): string | undefined {
  const told = state.read();
  return told[told.lastIndexOf(')') + 2];
}

/** How often threads were put on a processor. */
function turnsOf(threads: readonly Thread[]): number {
  return threads.reduce((sum, { schedule }) => sum + Number(schedule.read().split(' ')[2]), 0);
}
