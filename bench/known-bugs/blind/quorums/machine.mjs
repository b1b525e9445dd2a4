import { createHash } from 'node:crypto';

/** Holds the result of all entries up to the index `applied`. */
export class Machine {
  constructor({ index, data }) {
    this.applied = index;
    this.values = new Map(data.values);
    this.requestIds = new Set(data.requestIds);
  }

  get digest() {
    const text = JSON.stringify([...this.values]);
    return createHash('sha256').update(text).digest('hex').slice(0, 16);
  }

  read(key) {
    return this.values.get(key) ?? null;
  }

  apply({ index, command: { kind, key, value, requestId } }) {
    this.applied = index;
    if (this.requestIds.has(requestId)) return;
    this.requestIds.add(requestId);
    this.values.set(key, kind === 'append' ? (this.read(key) ?? '') + value : value);
  }

  serialize() {
    return { values: [...this.values], requestIds: [...this.requestIds] };
  }
}
