// The protocol between campaign coordinators and workers on Redis. All campaigns on a server share
// one queue, with one job per batch. A job's ID derives from its campaign and cases, so adding a
// job is idempotent.

import type { CaseTask } from '../workers/case-worker.ts';

export const QUEUE = 'batches';
/**
 * The prefix of every Redis key. The braces form a hash tag, which keeps all keys on one cluster
 * node, as multi-key scripts require.
 */
export const PREFIX = '{linlab}';

/**
 * A worker's batches are reassigned if the worker does not renew its locks within this time. Lock
 * renewal and the stall check run in a process that executes no cases, so both intervals can be
 * short.
 */
export const LOCK_MS = 6000;
export const STALL_CHECK_INTERVAL_MS = 2000;

/**
 * Maximum number of times that a batch is reassigned after losing its worker. Beyond this, the
 * batch itself is assumed to crash workers.
 */
export const STALLS_MAX = 4;

/** A campaign fails after this many workers reject the same batch. */
export const REJECTIONS_MAX = 3;

/** How long Redis keeps a result, so that a restarted coordinator can still collect it. */
export const RESULT_TTL_SECONDS = 3600;

export interface BatchJob extends Omit<CaseTask, 'cwd'> {
  readonly campaign: string;
  /** The coordinator's linlab version. */
  readonly version: string;
  /**
   * A hash of the campaign's first runs, which workers use to verify that they have the same
   * system.
   */
  readonly fingerprint: string;
}

/** Sent to the coordinator by a worker that cannot run the campaign and is about to exit. */
export interface JobRejection {
  readonly kind: 'refusal';
  readonly reason: string;
}

/** Extracts the process count from a worker's connection name. */
const WORKER_NAME_PATTERN = /:w:(\d+)-processes$/;

export function workerName(processes: number): string {
  return `${String(processes)}-processes`;
}

/**
 * Returns a worker's process count, or null if the connection name does not belong to a linlab
 * worker.
 */
export function processesOf(connectionName: string): number | null {
  const digits = WORKER_NAME_PATTERN.exec(connectionName)?.[1];
  return digits === undefined ? null : Number(digits);
}

/** Returns a deterministic job ID for a given campaign, system and range of cases. */
export function jobIdOf({ campaign, fingerprint, cases }: BatchJob): string {
  return [campaign, fingerprint, cases[0], cases.length].join('-');
}

/** Describes a batch's range of cases for use in messages. */
export function describeCaseRange({ cases }: Pick<BatchJob, 'cases'>): string {
  return `cases ${String(cases[0])} to ${String(cases.at(-1))}`;
}
