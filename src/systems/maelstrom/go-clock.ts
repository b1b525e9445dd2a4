// Gives an unmodified Go program virtual time, on Linux for x86-64.
//
// Go links statically, so no library can be preloaded. Its runtime reads every clock through
// `clock_gettime` in the vDSO, the page of kernel code in each process. Like a debugger, linlab
// writes to the process's private copy of that page, and makes the function return a counter that
// linlab controls. The runtime waits for its next timer in `epoll_pwait`, so the timeout of that
// call is the timer's deadline, and a signal that interrupts the call makes it check the clock.

import { closeSync, openSync, readSync, writeSync } from 'node:fs';
import { childrenOf, readProc } from '../../platform/proc.ts';

/** Each read advances the clock, so that time-based IDs are unique and busy waits end. */
const READ_TICK_NS = 100;

/** Each message advances the clock by at least this much, even within one virtual millisecond. */
const MESSAGE_TICK_NS = 5000n;

function hexOf(value: bigint, bytes: number): string {
  const buffer = Buffer.alloc(8);
  buffer.writeBigUInt64LE(BigInt.asUintN(64, value));
  return buffer.toString('hex', 0, bytes);
}

/** Assembles `clock_gettime(clock, time)`. Clock 0 is the wall clock, and all others are monotonic. */
const assembleClock = (counter: bigint, wallOffsetNs: bigint): Buffer =>
  Buffer.from(
    [
      `48b9${hexOf(counter, 8)}`, // mov rcx, counter
      `b8${hexOf(BigInt(READ_TICK_NS), 4)}`, // mov eax, READ_TICK_NS
      'f0480fc101', // lock xadd [rcx], rax
      '85ff', // test edi, edi
      '750d', // jnz past the next two instructions
      `48b9${hexOf(wallOffsetNs, 8)}`, // mov rcx, wallOffsetNs
      '4801c8', // add rax, rcx
      '31d2', // xor edx, edx
      'b900ca9a3b', // mov ecx, 1e9
      '48f7f1', // div rcx
      '488906', // mov [rsi], rax
      '48895608', // mov [rsi + 8], rdx
      '31c0', // xor eax, eax
      'c3', // ret
    ].join(''),
    'hex',
  );

function readAt(file: number, position: bigint, size: number): Buffer {
  const bytes = Buffer.alloc(size);
  readSync(file, bytes, 0, size, position);
  return bytes;
}

/** Go's linker writes a note with the name "Go" and the build ID near the start of the file. */
function isGoProgram(pid: number): boolean {
  const file = openSync(`/proc/${String(pid)}/exe`, 'r');
  try {
    return readAt(file, 0n, 4096).includes('\x04\0\0\0Go\0\0', 0, 'latin1');
  } finally {
    closeSync(file);
  }
}

/** Follows wrappers, such as a shell script, down to the only process that they started. */
function innermostProcess(pid: number): number {
  const [child, ...others] = childrenOf(pid);
  return child === undefined || others.length > 0 ? pid : innermostProcess(child);
}

function mappingOf(pid: number, name: string): { start: bigint; end: bigint } {
  const pattern = new RegExp(`^(\\w+)-(\\w+) .*\\[${name}\\]$`, 'm');
  const [, start, end] = pattern.exec(readProc(`${String(pid)}/maps`)) ?? [];
  return { start: BigInt(`0x${start ?? ''}`), end: BigInt(`0x${end ?? ''}`) };
}

/** Offsets and sizes in a 64-bit ELF file, from elf(5). */
const ELF = { sections: 0x28, sectionCount: 0x3c, sectionSize: 64, symbolSize: 24, dynsym: 11 };

/** Returns the offset of a function in an ELF image. Throws if the image does not define it. */
function findSymbol(image: Buffer, name: string): number {
  const sectionAt = (index: number) => {
    const at = image.readUInt32LE(ELF.sections) + index * ELF.sectionSize;
    const field = (offset: number): number => image.readUInt32LE(at + offset);
    return { type: field(4), start: field(24), size: field(32), link: field(40) };
  };
  for (let index = 0; index < image.readUInt16LE(ELF.sectionCount); index++) {
    const { type, start, size, link } = sectionAt(index);
    for (let at = start; type === ELF.dynsym && at < start + size; at += ELF.symbolSize) {
      const nameAt = sectionAt(link).start + image.readUInt32LE(at);
      if (image.toString('latin1', nameAt, image.indexOf(0, nameAt)) === name)
        return image.readUInt32LE(at + 8);
    }
  }
  throw new Error(`the vDSO has no ${name}`);
}

const toNs = (ms: number): bigint => BigInt(Math.round(ms)) * 1_000_000n;

export class GoClock {
  readonly pid: number;
  readonly #memory: number;
  /** The address of the monotonic time in nanoseconds: the unused last word of the stack. */
  readonly #counter: bigint;
  /** The value of the counter at virtual time 0. */
  readonly #originNs: bigint;

  /**
   * Takes over the clocks of an idle process, or of the process that it wraps. Its wall clock then
   * shows `epochMs` plus the virtual time. Returns null if the process is not a Go program or the
   * system forbids the change, in which case the process keeps real time.
   */
  static install(pid: number, epochMs: number, nowMs: number): GoClock | null {
    if (process.arch !== 'x64') return null;
    let memory: number | null = null;
    try {
      const target = innermostProcess(pid);
      if (!isGoProgram(target)) return null;
      memory = openSync(`/proc/${String(target)}/mem`, 'r+');
      return new GoClock(target, memory, epochMs, nowMs);
    } catch {
      if (memory !== null) closeSync(memory);
      return null;
    }
  }

  private constructor(pid: number, memory: number, epochMs: number, nowMs: number) {
    this.pid = pid;
    this.#memory = memory;
    const vdso = mappingOf(pid, 'vdso');
    const image = readAt(memory, vdso.start, Number(vdso.end - vdso.start));
    const entry = BigInt(findSymbol(image, '__vdso_clock_gettime'));
    // The section headers are not used at run time, so the new function replaces them.
    const code = BigInt(image.readUInt32LE(ELF.sections));
    this.#counter = mappingOf(pid, 'stack').end - 8n;
    // The counter continues from the real clock, which the program's pending timers refer to.
    this.#originNs = process.hrtime.bigint() + toNs(1 - nowMs);
    this.advanceTo(nowMs);
    this.#write(vdso.start + code, assembleClock(this.#counter, toNs(epochMs) - this.#originNs));
    this.#write(vdso.start + entry, Buffer.from(`e9${hexOf(code - entry - 5n, 4)}`, 'hex'));
  }

  #write(address: bigint, bytes: Buffer): void {
    writeSync(this.#memory, bytes, 0, bytes.length, Number(address));
  }

  /** Sets the clock, which never moves backward. The process must be idle. */
  advanceTo(nowMs: number): void {
    const word = readAt(this.#memory, this.#counter, 8);
    const targetNs = this.#originNs + toNs(nowMs);
    const leastNs = word.readBigUInt64LE() + MESSAGE_TICK_NS;
    word.writeBigUInt64LE(targetNs > leastNs ? targetNs : leastNs);
    this.#write(this.#counter, word);
  }

  /**
   * Makes the thread that waits for the next timer check the clock. Linux delivers a signal that is
   * addressed to a thread's ID to that thread, and Go uses SIGURG for its own scheduling.
   */
  interrupt(thread: number): void {
    process.kill(thread, 'SIGURG');
  }

  close(): void {
    closeSync(this.#memory);
  }
}
