// Where in a log acceptances stand. What a replica keeps when its log begins anew is most often the end of the log:
// what comes before can go, and nothing is written twice. Called by the disk.

import { DenseMap } from '../../../../base/dense-map.ts';
import { sameBallot } from '../../protocol/ballot.ts';
import type { Slot } from '../../protocol/ids.ts';
import type { DurableRecord, RecoveredRecord } from '../../protocol/record.ts';

type Acceptance = DurableRecord & { readonly kind: 'acceptance' };

export class Places {
  /** The last acceptance at each slot, and its segment. */
  readonly #records = new DenseMap<Slot, Acceptance>();
  readonly #segments = new DenseMap<Slot, number>();

  /** These records stand in a segment now. */
  note(records: readonly RecoveredRecord[], segment: number): void {
    for (const record of records) if (record.kind === 'acceptance') this.#put(record, segment);
  }

  #put(record: Acceptance, segment: number): void {
    this.#records.set(record.slot, record);
    this.#segments.set(record.slot, segment);
  }

  #segmentOf({ slot, ballot, command }: Acceptance): number | undefined {
    const known = this.#records.get(slot);
    const isSame = known?.command === command && sameBallot(known.ballot, ballot);
    return isSame ? this.#segments.get(slot) : undefined;
  }

  /**
   * Forgets what is below the identity's slot, and gives the first segment that is still needed, at most `last`. Null
   * where the records are not the identity, promises, and all acceptances from that slot on: the log is then written
   * anew, and has other places.
   */
  keepOnly(records: readonly RecoveredRecord[], last: number): number | null {
    const [identity] = records;
    if (identity?.kind !== 'identity') return null;
    this.#records.deleteBelow(identity.base);
    this.#segments.deleteBelow(identity.base);
    let first = last;
    const kept = new Set<Slot>();
    for (const record of records) {
      if (record.kind === 'identity' || record.kind === 'promise') continue;
      if (record.kind !== 'acceptance') return null;
      const segment = this.#segmentOf(record);
      if (segment === undefined) return null;
      first = Math.min(first, segment);
      kept.add(record.slot);
    }
    return kept.size === this.#records.size ? first : null;
  }
}
