// Holds the active mutation of the search worker. This module must load before the mutated modules.

import { workerData } from 'node:worker_threads';
import type { SearchWorkerData } from './worker-messages.ts';

let activeMutation = (workerData as SearchWorkerData).change;

/**
 * The mutation sites that unmodified kvpaxos has executed since the last `activateMutation` call.
 */
export const reachedSites = new Set<number>();

export function activateMutation(change: number | null): void {
  activeMutation = change;
  reachedSites.clear();
}

function isChanged(change: number): boolean {
  if (activeMutation === null) reachedSites.add(change);
  return change === activeMutation;
}

Object.assign(globalThis, { isChanged });
