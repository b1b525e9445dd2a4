// The operations of the client model, and which keys each of them reads and writes.

import type { ChangedEntries } from '../../kv/commit.ts';
import type { StoreOperation } from '../../kv/stream-operations.ts';

/** The period within which a key with a TTL must expire, on the history's clock. */
export interface ExpiryWindow {
  readonly earliestMs: number;
  readonly latestMs: number;
}

/** The changes that a watch reported after one `state` event. */
export interface WatchedChanges {
  readonly prefix: string;
  readonly changes: readonly ChangedEntries[];
}

/** Optional facts about an operation, each of which makes the model stricter. */
export interface Constraints {
  /** The times of the call and the response. */
  readonly fromMs?: number;
  readonly toMs?: number;
  /** When the keys that the operation writes must expire, if it has a TTL. */
  readonly window?: ExpiryWindow;
  /** A write must not take effect after a write of the same client with a higher rank. */
  readonly order?: { readonly client: number; readonly rank: number };
  /** The index of the watch whose `state` event this listing stands for. */
  readonly startsWatch?: number;
  /** The number of changes that a watch had reported when the operation returned. */
  readonly received?: { readonly watch: number; readonly count: number };
}

export type ModelInput = StoreOperation & Constraints;

export function writtenKeys(input: ModelInput): readonly string[] {
  if (input.kind === 'commit') return Object.keys(input.set);
  return 'key' in input && input.kind !== 'get' ? [input.key] : [];
}

/** Returns whether the operation's result or effect can depend on the key. */
export function readsKey(input: ModelInput, key: string): boolean {
  switch (input.kind) {
    case 'get':
    case 'append':
    case 'cas':
      return key === input.key;
    case 'commit':
      return Object.hasOwn(input.if, key);
    case 'list-entries': {
      const { prefix = '', from = '', to } = input;
      return key.startsWith(prefix) && key >= from && (to === undefined || key < to);
    }
    case 'put':
    case 'delete':
    case 'watch-keys':
      return false;
  }
}
