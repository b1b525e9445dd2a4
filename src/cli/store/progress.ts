// Shows the progress of a long task on stderr. On a terminal, one line is updated in place.
// Otherwise, a line is printed every few seconds. A task that finishes before the first update
// prints nothing.

import type { Io } from '../io/io.ts';
import { sanitizeOutput, printStderr } from '../io/io.ts';

const REDRAW_MS = 100;
const PLAIN_LINE_MS = 5000;

export interface ProgressLine {
  /**
   * Reports progress. Updates are throttled, and `line` is called only when its text will be
   * displayed.
   */
  readonly update: (line: () => string) => void;
  readonly end: () => void;
}

export async function createProgressLine(io: Io): Promise<ProgressLine> {
  const isTerminal = io.stderr.isTTY === true && io.stderr.columns !== 0;
  const { createLogUpdate } = await import('log-update');
  const redraw = createLogUpdate(io.stderr);
  const intervalMs = isTerminal ? REDRAW_MS : PLAIN_LINE_MS;
  let shownAt = performance.now();
  return {
    update: (line) => {
      const now = performance.now();
      if (now - shownAt < intervalMs) return;
      shownAt = now;
      if (isTerminal) redraw(sanitizeOutput(line()));
      else printStderr(io, line());
    },
    end: () => {
      if (isTerminal) redraw.clear();
    },
  };
}
