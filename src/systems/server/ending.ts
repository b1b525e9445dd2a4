// Describes how a real or simulated program has ended by itself.

import { constants } from 'node:os';

/** A program gets these signals for its own mistakes. */
const FATAL_SIGNALS = ['SIGABRT', 'SIGSEGV', 'SIGBUS', 'SIGILL', 'SIGFPE', 'SIGTRAP'] as const;

/** Shells report a signal as this number plus the signal's. */
export const SIGNAL_BASE = 128;

export interface Ending {
  /** Completes the phrase "the process exited". */
  readonly reason: string;
  /** The signal of an abort, a segmentation fault or a similar mistake, or null. */
  readonly signal: (typeof FATAL_SIGNALS)[number] | null;
  /** The stack of an uncaught exception, or null. */
  readonly stack: string | null;
  /** The last output of a real process may arrive after its exit. */
  readonly output: () => string;
  /** Whether linlab had asked the program to shut down. */
  readonly isRequested: boolean;
  /** Whether the machine may be at fault, as when it runs out of memory or lacks the command. */
  readonly isExternal: boolean;
}

/** `status` is the exit code, or the name of the signal that has ended the process. */
export function decodeStatus(status: number | string): Pick<Ending, 'reason' | 'signal'> {
  const signal =
    FATAL_SIGNALS.find(
      (name) => name === status || SIGNAL_BASE + constants.signals[name] === status,
    ) ?? null;
  const cause = signal ?? status;
  return {
    signal,
    reason: typeof cause === 'string' ? `on signal ${cause}` : `with exit code ${String(cause)}`,
  };
}
