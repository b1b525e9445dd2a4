// Where in a log acceptances stand. What a replica keeps when its log begins anew is most often the end of the log:
// what comes before can go, and nothing is written twice. Called by the disk.

import { sameBallot } from '../../protocol/ballot.ts';
import type { Slot } from '../../protocol/ids.ts';
import type { DurableRecord, RecoveredRecord } from '../../protocol/record.ts';

interface Place {
  readonly record: DurableRecord & { readonly kind: 'acceptance' };
  readonly segment: number;
}

export class Places {
  /** Of the last acceptance at each slot. */
  #places = new Map<Slot, Place>();

  /** These records stand in a segment now. */
  note(records: readonly RecoveredRecord[], segment: number): void {
    for (const record of records) {
      if (record.kind === 'acceptance') this.#places.set(record.slot, { record, segment });
    }
  }

  #placeOf(record: RecoveredRecord): Place | null {
    const place = record.kind === 'acceptance' ? this.#places.get(record.slot) : undefined;
    if (place === undefined || record.kind !== 'acceptance') return null;
    const { ballot, command } = place.record;
    return command === record.command && sameBallot(ballot, record.ballot) ? place : null;
  }

  /**
   * Forgets all but these records, and gives the first segment that is still needed, at most `last`. Null, and
   * nothing is forgotten, where they are not the identity, promises, and all acceptances from the identity's slot on.
   */
  keepOnly(records: readonly RecoveredRecord[], last: number): number | null {
    const [identity] = records;
    if (identity?.kind !== 'identity') return null;
    let first = last;
    const kept = new Map<Slot, Place>();
    for (const record of records) {
      if (record.kind === 'identity' || record.kind === 'promise') continue;
      const place = this.#placeOf(record);
      if (place === null) return null;
      first = Math.min(first, place.segment);
      kept.set(place.record.slot, place);
    }
    let count = 0;
    for (const slot of this.#places.keys()) if (slot >= identity.base) count++;
    if (count !== kept.size) return null;
    this.#places = kept;
    return first;
  }
}
