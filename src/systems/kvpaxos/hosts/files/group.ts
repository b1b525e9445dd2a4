// What goes into the log with one sync. It is encoded as it arrives, while the sync before it is under way: with long
// values that takes a good part of the time in which nothing would be written. Called by the disk.

import type { Writer } from '../../../../base/bytes.ts';
import type { Format } from '../../protocol/configuration.ts';
import { IN_FLIGHT_UNITS, weightOf } from '../../protocol/limits.ts';
import type { RecoveredRecord } from '../../protocol/record.ts';
import type { DiskWrite } from '../../storage/disk.ts';
import type { OpenWrite, SegmentName } from '../../storage/write.ts';
import { addRecord, beginWrite, endWrite } from '../../storage/write.ts';

export type LogWrite = Exclude<DiskWrite, { readonly kind: 'save-snapshot' }>;

/** Records of one sync at most, so that its bytes stay within reason. */
const GROUP_RECORDS_MAX = 4096;

/** What records of one sync weigh, but for the last: the leader goes on with what is synced first. */
const GROUP_UNITS_MAX = IN_FLIGHT_UNITS / 4;

/** Records in order, in groups of what goes into one sync: encoding all at once would hold up everything else. */
export function groupsOf(records: readonly RecoveredRecord[]): RecoveredRecord[][] {
  const groups: RecoveredRecord[][] = [];
  let units = GROUP_UNITS_MAX;
  for (const record of records) {
    if (units >= GROUP_UNITS_MAX) {
      groups.push([]);
      units = 0;
    }
    groups.at(-1)?.push(record);
    units += weightOf([record]);
  }
  return groups;
}

export class Group {
  readonly #write: OpenWrite;
  #units = 0;
  #upTo: number | null = null;

  /** The writer's bytes are the group's until it is written. */
  constructor(writer: Writer, segment: SegmentName, start: number, sequence: number) {
    writer.length = 0;
    this.#write = beginWrite(writer, segment, start, sequence);
  }

  get records(): readonly RecoveredRecord[] {
    return this.#write.records;
  }

  /** Once it is synced, so many records are; null where nobody asked. */
  get upTo(): number | null {
    return this.#upTo;
  }

  /** Whether nothing was taken. */
  get isEmpty(): boolean {
    return this.#upTo === null;
  }

  add(records: readonly RecoveredRecord[], format: Format): void {
    for (const record of records) addRecord(this.#write, record, format);
    this.#units += weightOf(records);
  }

  /** Takes what comes first, as far as there is room, and no rewrite. */
  take(log: LogWrite[], format: Format): void {
    let taken = 0;
    for (const write of log) {
      const isFull = this.records.length >= GROUP_RECORDS_MAX || this.#units >= GROUP_UNITS_MAX;
      if (write.kind === 'rewrite' || isFull) break;
      this.add(write.records, format);
      this.#upTo = write.upTo;
      taken++;
    }
    log.splice(0, taken);
  }

  /** All of it, with what stands around it. */
  encoded(syncedUpTo: number): Uint8Array {
    endWrite(this.#write, syncedUpTo);
    const { writer } = this.#write;
    return writer.bytes.subarray(0, writer.length);
  }
}
