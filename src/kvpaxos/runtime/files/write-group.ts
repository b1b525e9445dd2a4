// Groups log records that are written with a single sync (group commit). Records are encoded as
// they arrive, during the previous sync, so that the disk does not sit idle while large values are
// encoded.

import type { Writer } from '../../../base/bytes.ts';
import type { Format } from '../../protocol/configuration.ts';
import { IN_FLIGHT_UNITS, recordUnits } from '../../protocol/limits.ts';
import type { RecoveredRecord } from '../../protocol/record.ts';
import type { DiskWrite } from '../../storage/disk.ts';
import type { OpenWrite, SegmentRef } from '../../storage/write.ts';
import { addRecord, beginWrite, endWrite } from '../../storage/write.ts';

export type LogWrite = Exclude<DiskWrite, { readonly kind: 'save-snapshot' }>;

/** A group is full at this many records, which bounds the size of a write. */
const GROUP_RECORDS_MAX = 4096;

/**
 * A group is full at this size, in UTF-16 code units; its last write may exceed the limit. Smaller
 * groups let the leader make progress as soon as the first group is synced.
 */
const GROUP_UNITS_MAX = IN_FLIGHT_UNITS / 4;

/**
 * Splits records, in order, into groups of one sync each. Encoding them all at once would block the
 * event loop.
 */
export function splitIntoWriteGroups(records: readonly RecoveredRecord[]): RecoveredRecord[][] {
  const groups: RecoveredRecord[][] = [];
  let units = GROUP_UNITS_MAX;
  for (const record of records) {
    if (units >= GROUP_UNITS_MAX) {
      groups.push([]);
      units = 0;
    }
    groups.at(-1)?.push(record);
    units += recordUnits([record]);
  }
  return groups;
}

export class WriteGroup {
  readonly #write: OpenWrite;
  #units = 0;
  #upTo: number | null = null;

  /** The group owns the buffer of `writer` until the group has been written. */
  constructor(writer: Writer, segment: SegmentRef, start: number, sequence: number) {
    writer.length = 0;
    this.#write = beginWrite(writer, segment, start, sequence);
  }

  get records(): readonly RecoveredRecord[] {
    return this.#write.records;
  }

  /**
   * The total record count to report as durable once this group is synced. Null if the group has
   * taken no writes from the queue.
   */
  get upTo(): number | null {
    return this.#upTo;
  }

  /** Whether the group has taken no writes from the queue. */
  get isEmpty(): boolean {
    return this.#upTo === null;
  }

  add(records: readonly RecoveredRecord[], format: Format): void {
    for (const record of records) addRecord(this.#write, record, format);
    this.#units += recordUnits(records);
  }

  /**
   * Moves writes from the front of `log` into the group, stopping at a rewrite or when the group is
   * full.
   */
  take(log: LogWrite[], format: Format): void {
    let count = 0;
    for (const write of log) {
      const isFull = this.records.length >= GROUP_RECORDS_MAX || this.#units >= GROUP_UNITS_MAX;
      if (write.kind === 'rewrite' || isFull) break;
      this.add(write.records, format);
      this.#upTo = write.upTo;
      count++;
    }
    log.splice(0, count);
  }

  /** Finishes the group and returns its encoded bytes, including the framing. */
  encode(syncedUpTo: number): Uint8Array {
    endWrite(this.#write, syncedUpTo);
    const { writer } = this.#write;
    return writer.bytes.subarray(0, writer.length);
  }
}
