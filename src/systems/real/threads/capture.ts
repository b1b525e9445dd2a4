// Captures the output that a process prints after a signal. The output may go to linlab or to a file.

import { closeSync, fstatSync, openSync, readSync, statSync } from 'node:fs';
import type { OutputLog } from '../../server/output-log.ts';
import { sleep } from '../../server/timeouts.ts';

const POLL_MS = 20;

/** This is enough for tens of thousands of goroutines. */
const CAPTURE_MAX = 2 ** 24;

export interface Capture {
  readonly pid: number;
  readonly signal: number;
  /** The file descriptor to which the process prints its response. */
  readonly descriptor: 1 | 2;
  readonly log: OutputLog;
  readonly isComplete: (text: string) => boolean;
  readonly timeout: AbortSignal;
}

/** Returns null unless the descriptor is a regular file, as after `> server.log`. */
function openRedirection(pid: number, descriptor: number): number | null {
  const path = `/proc/${String(pid)}/fd/${String(descriptor)}`;
  try {
    return statSync(path).isFile() ? openSync(path, 'r') : null;
  } catch {
    return null;
  }
}

function readFrom(file: number, position: number): string {
  const bytes = Buffer.alloc(Math.max(0, Math.min(fstatSync(file).size - position, CAPTURE_MAX)));
  return bytes.toString('utf8', 0, readSync(file, bytes, 0, bytes.length, position));
}

/** Sends the signal before it first yields. At the timeout, it resolves to the output so far. */
export async function captureResponse(capture: Capture): Promise<string> {
  const { pid, signal, descriptor, log, isComplete, timeout } = capture;
  const file = openRedirection(pid, descriptor);
  const position = file === null ? 0 : fstatSync(file).size;
  let piped = '';
  log.divert = (text) => void (piped += piped.length < CAPTURE_MAX ? text : '');
  try {
    process.kill(pid, signal);
    for (let before = null; ;) {
      await sleep(POLL_MS);
      const text = file === null ? piped : readFrom(file, position);
      if (timeout.aborted || (text === before && isComplete(text))) return text;
      before = text;
    }
  } finally {
    log.divert = () => undefined;
    if (file !== null) closeSync(file);
  }
}
