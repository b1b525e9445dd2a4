// Holds back the requests that change a slow FUSE disk, while the disk keeps answering all others.

import { readProc } from '../../../platform/proc.ts';
import type { Delays } from '../../server/disk/delays.ts';
import type { FuseRequest } from './fuse-protocol.ts';
import { OPCODE } from './fuse-protocol.ts';

const CHANGES: ReadonlySet<number> = new Set([
  ...[OPCODE.create, OPCODE.mknod, OPCODE.mkdir, OPCODE.tmpfile, OPCODE.link, OPCODE.symlink],
  ...[OPCODE.unlink, OPCODE.rmdir, OPCODE.rename, OPCODE.rename2],
  ...[OPCODE.setattr, OPCODE.setxattr, OPCODE.removexattr],
  ...[OPCODE.write, OPCODE.fallocate, OPCODE.fsync, OPCODE.fsyncdir],
]);

/** The offset of `fuse_write_in.write_flags`, and its flag FUSE_WRITE_CACHE. */
const WRITE_FLAGS_AT = 20;
const WRITE_CACHE = 1;

/** The positions of `flags` and `signal` in /proc/PID/stat, after the command's name. */
const STAT = { flags: 6, pendingSignals: 28 } as const;
const PF_EXITING = 4;
const SIGKILL_BIT = 1 << 8;

/** A killed caller cannot exit before its request has a response, so the disk looks for one this often. */
const POLL_MS = 20;

/** The write-back of mapped pages is no call of the server, and a killed process would wait for it. */
function changesDisk({ opcode, body }: FuseRequest): boolean {
  if (opcode !== OPCODE.write) return CHANGES.has(opcode);
  return (body.readUInt32LE(WRITE_FLAGS_AT) & WRITE_CACHE) === 0;
}

/** FUSE_INTERRUPT cannot tell this: the kernel sends it only once, and for any signal. */
function isDying(thread: number): boolean {
  const stat = readProc(`${String(thread)}/stat`);
  const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
  const isExiting = (Number(fields[STAT.flags]) & PF_EXITING) !== 0;
  return stat === '' || isExiting || (Number(fields[STAT.pendingSignals]) & SIGKILL_BIT) !== 0;
}

export interface RequestHandlers {
  readonly isFromServer: (request: FuseRequest) => boolean;
  /** Lets the request take effect, and responds. */
  readonly perform: (request: FuseRequest) => void;
  /** Responds with an error, so that the request has no effect. */
  readonly abort: (request: FuseRequest) => void;
}

export class SlowRequests {
  readonly #delays: Delays<string>;
  readonly #handlers: RequestHandlers;
  #held: { readonly request: FuseRequest; readonly startMs: number }[] = [];
  #timer: NodeJS.Timeout | undefined;

  constructor(delays: Delays<string>, handlers: RequestHandlers) {
    this.#delays = delays;
    this.#handlers = handlers;
  }

  /** While requests are held, the caller must let timers run. */
  get isEmpty(): boolean {
    return this.#held.length === 0;
  }

  accept(request: FuseRequest): void {
    if (this.#delays.ms > 0 && changesDisk(request) && this.#handlers.isFromServer(request)) {
      // The next request reuses the buffer.
      const copy = { ...request, body: Buffer.from(request.body) };
      this.#held.push({ request: copy, startMs: performance.now() });
    } else this.#handlers.perform(request);
    if (!this.isEmpty) this.#release();
  }

  #release(): void {
    const latestStartMs = performance.now() - this.#delays.ms;
    this.#delays.noteCall();
    const held = this.#held;
    this.#held = [];
    for (const entry of held) {
      if (isDying(entry.request.pid)) this.#handlers.abort(entry.request);
      else if (entry.startMs <= latestStartMs) this.#handlers.perform(entry.request);
      else this.#held.push(entry);
    }
    clearTimeout(this.#timer);
    const [oldest] = this.#held;
    if (oldest === undefined) return;
    const leftMs = Math.min(POLL_MS, oldest.startMs - latestStartMs);
    this.#timer = setTimeout(() => this.#release(), Math.ceil(leftMs));
  }
}
