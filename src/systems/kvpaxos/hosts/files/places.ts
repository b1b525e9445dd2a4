// Where in a log acceptances stand. What a replica keeps when its log begins anew is most often the end of the log:
// what comes before can go, and nothing is written twice. Called by the disk.

import { DenseMap } from '../../../../base/dense-map.ts';
import type { Ballot } from '../../protocol/ballot.ts';
import { sameBallot } from '../../protocol/ballot.ts';
import type { Command } from '../../protocol/command.ts';
import type { Slot } from '../../protocol/ids.ts';
import type { DurableRecord, RecoveredRecord } from '../../protocol/record.ts';

type Acceptance = DurableRecord & { readonly kind: 'acceptance' };

/** Thousands of acceptances in a row have the same. */
interface Place {
  readonly ballot: Ballot;
  readonly segment: number;
}

export class Places {
  /** The last acceptance at each slot, in two parts: its record would be one more object to keep for each. */
  readonly #commands = new DenseMap<Slot, Command>();
  readonly #places = new DenseMap<Slot, Place>();
  #last: Place | undefined;

  /** These records stand in a segment now. */
  note(records: readonly RecoveredRecord[], segment: number): void {
    for (const record of records) if (record.kind === 'acceptance') this.#put(record, segment);
  }

  #put({ slot, ballot, command }: Acceptance, segment: number): void {
    if (this.#last?.segment !== segment || !sameBallot(this.#last.ballot, ballot)) {
      this.#last = { ballot, segment };
    }
    this.#commands.set(slot, command);
    this.#places.set(slot, this.#last);
  }

  #segmentOf({ slot, ballot, command }: Acceptance): number | undefined {
    const place = this.#commands.get(slot) === command ? this.#places.get(slot) : undefined;
    return place !== undefined && sameBallot(place.ballot, ballot) ? place.segment : undefined;
  }

  /**
   * Forgets what is below the identity's slot, and gives the first segment that is still needed, at most `last`. Null
   * where the records are not the identity, promises, and all acceptances from that slot on: the log is then written
   * anew, and has other places.
   */
  keepOnly(records: readonly RecoveredRecord[], last: number): number | null {
    const [identity] = records;
    if (identity?.kind !== 'identity') return null;
    this.#commands.deleteBelow(identity.base);
    this.#places.deleteBelow(identity.base);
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
    return kept.size === this.#commands.size ? first : null;
  }
}
