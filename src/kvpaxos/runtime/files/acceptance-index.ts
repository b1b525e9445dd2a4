// Tracks which log segment holds each acceptance. Compaction usually keeps only the tail of the
// log, so with this index it can delete the earlier segments instead of rewriting the remaining
// records.

import { DenseMap } from '../../../base/dense-map.ts';
import type { Ballot } from '../../protocol/ballot.ts';
import { sameBallot } from '../../protocol/ballot.ts';
import type { Command } from '../../protocol/command.ts';
import type { Slot } from '../../protocol/ids.ts';
import type { DurableRecord, RecoveredRecord } from '../../protocol/record.ts';

type Acceptance = DurableRecord & { readonly kind: 'acceptance' };

/**
 * The ballot and segment of an acceptance. Thousands of consecutive acceptances share one instance.
 */
interface LogLocation {
  readonly ballot: Ballot;
  readonly segment: number;
}

export class AcceptanceIndex {
  /**
   * The latest acceptance for each slot, split across two maps to avoid retaining a record object
   * per slot.
   */
  readonly #commands = new DenseMap<Slot, Command>();
  readonly #locations = new DenseMap<Slot, LogLocation>();
  #lastLocation: LogLocation | undefined;

  /** Indexes the acceptances in `records` as stored in `segment`. */
  add(records: readonly RecoveredRecord[], segment: number): void {
    for (const record of records) if (record.kind === 'acceptance') this.#put(record, segment);
  }

  #put({ slot, ballot, command }: Acceptance, segment: number): void {
    if (this.#lastLocation?.segment !== segment || !sameBallot(this.#lastLocation.ballot, ballot)) {
      this.#lastLocation = { ballot, segment };
    }
    this.#commands.set(slot, command);
    this.#locations.set(slot, this.#lastLocation);
  }

  #segmentOf({ slot, ballot, command }: Acceptance): number | undefined {
    const location = this.#commands.get(slot) === command ? this.#locations.get(slot) : undefined;
    return location !== undefined && sameBallot(location.ballot, ballot)
      ? location.segment
      : undefined;
  }

  /**
   * Tries to compact the log down to `records` without rewriting it. Removes the compacted slots
   * from the index and returns the first segment that is still needed, at most `last`.
   *
   * `records` must consist of the log's `identity` record, promises, and all acceptances from
   * `identity.base` onward. Otherwise this method returns null, and the caller must rewrite the log
   * and build a new index.
   */
  keepOnly(records: readonly RecoveredRecord[], last: number): number | null {
    const [identity] = records;
    if (identity?.kind !== 'identity') return null;
    this.#commands.deleteBelow(identity.base);
    this.#locations.deleteBelow(identity.base);
    let first = last;
    const keptSlots = new Set<Slot>();
    for (const record of records) {
      if (record.kind === 'identity' || record.kind === 'promise') continue;
      if (record.kind !== 'acceptance') return null;
      const segment = this.#segmentOf(record);
      if (segment === undefined) return null;
      first = Math.min(first, segment);
      keptSlots.add(record.slot);
    }
    return keptSlots.size === this.#commands.size ? first : null;
  }
}
