// The damage of a `diverge` fault. Generated clients never read this key, because a replica may
// return wrong data until its next comparison.

import type { KvStore } from '../kv/apply.ts';
import { newKvStore, restoreEntry } from '../kv/apply.ts';
import { newSessionTable } from '../kv/sessions.ts';
import { appliedDigest } from '../replica/digest.ts';

export const STRAY_KEY = 'stray';

export const addStrayKey = (store: KvStore): void => restoreEntry(store, STRAY_KEY, '?');

/** Returns the amount that the key adds to a state's digest, which is the same for all states. */
export function strayDigest(): number {
  const state = {
    store: newKvStore(),
    sessions: newSessionTable(),
    configuration: null,
    timeMs: 0,
  };
  const before = appliedDigest(state);
  addStrayKey(state.store);
  return (appliedDigest(state) - before) | 0;
}
