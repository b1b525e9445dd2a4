// Parses numbers and replica names in transcript commands.

import { assert } from '../../../src/base/assert.ts';
import type { Actor, ScriptedCluster } from './cluster.ts';

export type Tokens = readonly string[];

/** Parses the number at the end of a token, such as the 2 in `r2`. */
export function parseNumber(token: string | undefined, expected: string): number {
  const digits = /\d+$/.exec(token ?? '')?.[0];
  assert(digits !== undefined, `Expected ${expected}, but received "${token ?? ''}"`);
  return Number(digits);
}

export function actorOf(cluster: ScriptedCluster, token: string | undefined): Actor {
  const actor = cluster.actors[parseNumber(token, 'a replica')];
  assert(actor !== undefined, `Unknown replica ${token ?? ''}`);
  return actor;
}
