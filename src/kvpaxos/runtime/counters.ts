// Network counters of a live replica, and rate-limited warnings about invalid input.

import type { Logger } from './logger.ts';

export interface Counters {
  framesIn: number;
  framesOut: number;
  messagesIn: number;
  /** Number of frames and messages that were malformed or addressed to another recipient. */
  badFrames: number;
  /** Number of outgoing messages dropped because the recipient was slow or unreachable. */
  dropped: number;
}

export function newCounters(): Counters {
  return { framesIn: 0, framesOut: 0, messagesIn: 0, badFrames: 0, dropped: 0 };
}

export const isPowerOfTwo = (count: number): boolean => (count & (count - 1)) === 0;

/**
 * Counts an invalid frame or message, and logs a warning whenever the count reaches a power of two.
 */
export function reportBadFrame(counters: Counters, log: Logger, description: string): void {
  counters.badFrames++;
  if (isPowerOfTwo(counters.badFrames)) {
    log(`dropped ${description} (${String(counters.badFrames)} so far)`, 'warn');
  }
}
