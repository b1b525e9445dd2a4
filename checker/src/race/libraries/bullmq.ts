/** The Redis keys of BullMQ and Bull. */

/** Only a BullMQ worker names this key. A queue without a worker keeps its jobs forever. */
export const WORKER_KEY = /^(.+):stalled$/;

/** For each key that holds unfinished jobs, the command that counts them. */
export const COUNTERS = {
  wait: 'llen',
  active: 'llen',
  delayed: 'zcard',
  prioritized: 'zcard',
} as const;

/**
 * A script that declares such a key belongs to the queue. Its undeclared keys record attempts, locks
 * and the order of the workers, which correctly differ between runs.
 */
export const QUEUE_KEY = /^bull:|:(marker|stalled|meta-paused)$/;
