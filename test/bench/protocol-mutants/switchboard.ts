// Which change is on, in the thread that searches. It is loaded before the sources that ask.

import { workerData } from 'node:worker_threads';
import type { Given } from './questions.ts';

let on = (workerData as Given).change;

/** The changes whose places the sound store has come to since the last `turnOn`. */
export const reached = new Set<number>();

export function turnOn(change: number | null): void {
  on = change;
  reached.clear();
}

function isChanged(change: number): boolean {
  if (on === null) reached.add(change);
  return change === on;
}

Object.assign(globalThis, { isChanged });
