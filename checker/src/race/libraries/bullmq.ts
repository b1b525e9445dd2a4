/** The Redis keys of BullMQ and Bull. */

/** Only a BullMQ worker names this key. A queue without a worker keeps its jobs forever. */
export const WORKER_KEY = /^(.+):stalled$/;

/** For each key that holds unfinished jobs, the command that lists their IDs. */
export const JOB_LISTS = {
  wait: 'lrange',
  active: 'lrange',
  delayed: 'zrange',
  prioritized: 'zrange',
} as const;

/** A job scheduler always has its next job among the delayed ones, so no wait would finish it. */
export const countUnfinished = (key: string, ids: readonly unknown[] = []): number =>
  ids.filter((id) => !(key.endsWith(':delayed') && String(id).startsWith('repeat:'))).length;

/**
 * A script that declares such a key belongs to the queue. Its undeclared keys record attempts, locks
 * and the order of the workers, which correctly differ between runs.
 */
export const QUEUE_KEY = /^bull:|:(marker|stalled|meta-paused)$/;
