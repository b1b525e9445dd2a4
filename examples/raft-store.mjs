// The state machine that Raft replicates. The same commands give the same state on every node.

import { createHash } from 'node:crypto';

export function isCommand(command) {
  if (typeof command?.key !== 'string') return false;
  const { kind, value, requestId } = command;
  const isWrite = kind === 'put' || kind === 'append';
  return isWrite ? typeof value === 'string' && typeof requestId === 'string' : kind === 'get';
}

export class Store {
  #values = new Map();
  /**
   * The ID of every applied write. A retry can put a write in the log twice, and only the first
   * copy counts. A production store bounds this set with client sessions (§8).
   */
  #requestIds = new Set();

  apply({ kind, key, value, requestId }) {
    if (kind === 'no-op') return null;
    if (kind === 'get') return this.#values.get(key) ?? null;
    if (this.#requestIds.has(requestId)) return null;
    this.#requestIds.add(requestId);
    const prefix = kind === 'append' ? (this.#values.get(key) ?? '') : '';
    this.#values.set(key, prefix + value);
    return null;
  }

  snapshot() {
    return { values: [...this.#values], requestIds: [...this.#requestIds] };
  }

  restore({ values = [], requestIds = [] }) {
    this.#values = new Map(values);
    this.#requestIds = new Set(requestIds);
  }

  /** Returns a short hash of the values, for comparing nodes. */
  digest() {
    const text = JSON.stringify([...this.#values]);
    return createHash('sha256').update(text).digest('hex').slice(0, 8);
  }
}
