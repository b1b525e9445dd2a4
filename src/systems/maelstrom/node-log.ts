// Reads the file that holds a node's stderr.

import { closeSync, fstatSync, openSync, readSync } from 'node:fs';
import { lastLinesOf } from '../../platform/group.ts';

/** Returns the text after the byte offset `from`, limited to the last `bytesMax` bytes. */
export function readLog(path: string, bytesMax: number, from = 0): { text: string; end: number } {
  const file = openSync(path, 'r');
  try {
    const end = fstatSync(file).size;
    const start = Math.min(end, Math.max(from, end - bytesMax));
    const bytes = Buffer.alloc(end - start);
    readSync(file, bytes, 0, bytes.length, start);
    const notice = start > from ? `[${String(start - from)} earlier bytes omitted]\n` : '';
    return { text: notice + bytes.toString(), end };
  } finally {
    closeSync(file);
  }
}

const SEARCHED_BYTES = 2 ** 20;

/** Go and Rust print the cause first, followed by stack traces that fill the end of the log. */
const PANIC = /^(?:panic: |fatal error: |thread '.*' .*panicked at )/m;
const PANIC_LINES = 8;

/** Formats the start of a panic, or else the last lines of the log, for an error message. */
export function describeLog(path: string): string {
  const { text } = readLog(path, SEARCHED_BYTES);
  const panicAt = text.search(PANIC);
  if (panicAt >= 0) {
    const [cause = '', ...stack] = text.slice(panicAt).split('\n', PANIC_LINES);
    return `${lastLinesOf(cause).trim()}\n${lastLinesOf(stack.filter(Boolean).join('\n'))}`;
  }
  const lines = lastLinesOf(text);
  return lines === '' ? 'stderr was empty' : `last lines of stderr:\n${lines}`;
}
