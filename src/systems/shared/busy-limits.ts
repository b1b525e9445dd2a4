// The CPU time after which the watchdog stops code that does not yield.

/**
 * Code that uses this much CPU time without yielding to the event loop is treated as an infinite
 * loop.
 */
export const BUSY_MS_MAX = 2_000;
/** The limit while a program initializes, runs WebAssembly or makes many system calls. */
export const LONG_BUSY_MS_MAX = 60_000;
/** The limit for the callbacks of a system on real processes. */
export const LIVE_BUSY_MS_MAX = 5_000;
/** A lower CPU time limit for functions that have already been stopped once. */
export const REPEAT_BUSY_MS_MAX = 300;
/** A finding names the limits, because a long computation reaches them too. */
export const BUSY_LIMIT_NOTE = `; linlab stops code that computes for ${String(BUSY_MS_MAX)} ms without yielding, or for ${String(REPEAT_BUSY_MS_MAX)} ms if it was stopped before`;
