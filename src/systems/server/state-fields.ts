// Finds the top-level fields of each node's state that differ from its previous sample.

import { fingerprintOf } from '../shared/fingerprint.ts';
import { entriesOf } from '../shared/state-table.ts';
import type { Triggers } from '../shared/triggers.ts';

const ABSENT = fingerprintOf(null);

export class StateFields {
  readonly #triggers: Triggers;
  readonly #samples = new Map<number, ReadonlyMap<string, string>>();
  readonly #counts = new Map<string, number>();

  constructor(triggers: Triggers) {
    this.#triggers = triggers;
  }

  /** A node's first sample is no change. A restart keeps the previous sample, so lost state is one. */
  record(atMs: number, replica: number, state: unknown): void {
    const sample = new Map(entriesOf(state).map(([name, value]) => [name, fingerprintOf(value)]));
    const previous = this.#samples.get(replica) ?? sample;
    this.#samples.set(replica, sample);
    for (const field of new Set([...sample.keys(), ...previous.keys()])) {
      const value = sample.get(field) ?? ABSENT;
      const hasChanged = value !== (previous.get(field) ?? ABSENT);
      this.#counts.set(field, (this.#counts.get(field) ?? 0) + Number(hasChanged));
      if (hasChanged) this.#triggers.record({ event: 'changes', field, replica, value }, atMs);
    }
  }

  /** The number of changes in each field on all nodes. A constant field has 0. */
  get counts(): Record<string, number> {
    return Object.fromEntries(this.#counts);
  }
}
