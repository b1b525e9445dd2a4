// The pipe that carries a node's stdout. It is a named pipe, because Node.js can read its own pipes
// only through the event loop, and a run must know that it has read all output of an idle node.
// Windows cannot read a pipe without blocking, so an ordinary file takes its place there.

import { execFileSync } from 'node:child_process';
import { closeSync, constants, openSync, readSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { StringDecoder } from 'node:string_decoder';
import { isWindows } from '../../platform/host.ts';

/** Starting `mkfifo` takes as long as starting a node, so one call creates this many pipes. */
const PIPES_PER_CALL = 64;

const buffer = Buffer.alloc(2 ** 16);

export class OutputPipe {
  /** The descriptor for the node. The caller closes it after starting the process. */
  readonly writeEnd: number;
  /** The number of bytes that were read but not yet returned by `takeLines`. */
  pendingBytes = 0;
  readonly #readEnd: number;
  readonly #decoder = new StringDecoder();
  #text = '';

  constructor(path: string) {
    this.#readEnd = openSync(path, constants.O_RDONLY | constants.O_NONBLOCK);
    this.writeEnd = openSync(path, constants.O_WRONLY);
    rmSync(path);
  }

  /** Reads the available output without blocking, and returns its size in bytes. */
  read(): number {
    // An empty pipe throws, and the stack trace of that error would cost more than the read.
    const { stackTraceLimit } = Error;
    Error.stackTraceLimit = 0;
    try {
      const bytes = readSync(this.#readEnd, buffer);
      this.#text += this.#decoder.write(buffer.subarray(0, bytes));
      this.pendingBytes += bytes;
      return bytes;
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code === 'EAGAIN') return 0;
      throw error;
    } finally {
      Error.stackTraceLimit = stackTraceLimit;
    }
  }

  /** Returns the complete lines that were read since the previous call. */
  takeLines(): string[] {
    if (this.pendingBytes === 0) return [];
    const lines = this.#text.split('\n');
    this.#text = lines.pop() ?? '';
    this.pendingBytes = 0;
    return lines;
  }

  discard(): void {
    while (this.read() > 0);
    this.#text = '';
    this.pendingBytes = 0;
  }

  close(): void {
    closeSync(this.#readEnd);
  }
}

/** Returns a function that opens a new pipe on each call. Unused pipes stay in `directory`. */
export function createPipeSource(directory: string): () => OutputPipe {
  let count = 0;
  const pathOf = (nth: number): string => join(directory, `pipe-${String(nth)}`);
  return () => {
    if (isWindows) writeFileSync(pathOf(count), '');
    else if (count % PIPES_PER_CALL === 0) {
      const paths = Array.from({ length: PIPES_PER_CALL }, (_, nth) => pathOf(count + nth));
      execFileSync('mkfifo', paths);
    }
    return new OutputPipe(pathOf(count++));
  };
}
