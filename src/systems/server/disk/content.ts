// The contents of one file, tracking which pages are durable. A power failure may keep, lose or
// tear each page written since the last sync. Of unsynced appended data, only a prefix survives. The
// file then ends there, or keeps its size and ends in zeros.

import { hashToUnitInterval } from '../../../base/hash.ts';

const PAGE = 4096;
/** Disks write each sector atomically. */
const SECTOR = 512;

/**
 * A shared placeholder for pages that are allocated but not yet written. A write replaces the
 * placeholder with a copy.
 */
const RESERVED = Buffer.alloc(PAGE);

/** Returns a random integer in [0, limit). */
export type RandomInt = (limit: number) => number;

/** Returns a seeded generator of random integers in [0, limit). */
export function createRandom(seed: number): RandomInt {
  let count = 0;
  return (limit) => Math.floor(hashToUnitInterval(seed, ++count) * limit);
}

/** Returns a function that gives a map its current entries again. */
export function checkpointOf<Key, Value>(map: Map<Key, Value>): () => void {
  const entries = [...map];
  return () => {
    map.clear();
    for (const [key, value] of entries) map.set(key, value);
  };
}

export class FileContent {
  size = 0;
  /** The end of the reserved space, which may lie beyond the end of the file. */
  reservedEnd = 0;
  readonly #pages = new Map<number, Buffer>();
  /** The last synced version of each dirty page, or null if the page did not exist then. */
  readonly #syncedPages = new Map<number, Buffer | null>();
  #syncedSize = 0;
  /** The pages that a failed sync did not store. Linux marks them as clean, so no later sync stores them. */
  #abandoned = new Set<number>();
  /** The dirty pages that a checkpoint refers to, which a write must copy first. */
  #shared: Set<number> | null = null;

  /** The number of allocated pages. */
  get pages(): number {
    return this.#pages.size;
  }

  /** Returns the number of pages that a write to the range would allocate. */
  countMissingPages(offset: number, length: number): number {
    let count = 0;
    for (let at = offset - (offset % PAGE); at < offset + length; at += PAGE) {
      if (!this.#pages.has(at / PAGE)) count++;
    }
    return count;
  }

  /** Allocates the pages of a range, so that writing them needs no more space. */
  reserve(offset: number, length: number): void {
    this.reservedEnd = Math.max(this.reservedEnd, offset + length);
    for (let [pageIndex] = locatePage(offset); pageIndex * PAGE < offset + length; pageIndex++) {
      if (!this.#pages.has(pageIndex)) this.#pages.set(pageIndex, RESERVED);
    }
  }

  /** Zeroes a range without changing the size. Its pages stay allocated. */
  zero(offset: number, length: number): void {
    for (const [pageIndex, page] of this.#pages) {
      const from = Math.max(0, offset - pageIndex * PAGE);
      const to = Math.min(PAGE, offset + length - pageIndex * PAGE);
      if (from < to && page !== RESERVED) this.#dirtyPage(pageIndex).fill(0, from, to);
    }
  }

  read(offset: number, length: number): Buffer {
    const result = Buffer.alloc(Math.max(0, Math.min(length, this.size - offset)));
    this.readInto(offset, result);
    return result;
  }

  /** Fills `target` up to the end of the file, and returns the number of bytes read. */
  readInto(offset: number, target: Buffer): number {
    const part = target.subarray(0, Math.max(0, this.size - offset)).fill(0);
    for (let done = 0; done < part.length;) {
      const [pageIndex, from] = locatePage(offset + done);
      this.#pages.get(pageIndex)?.copy(part, done, from);
      done += PAGE - from;
    }
    return part.length;
  }

  write(offset: number, bytes: Buffer): void {
    for (let done = 0; done < bytes.length;) {
      const [pageIndex, from] = locatePage(offset + done);
      done += bytes.copy(this.#dirtyPage(pageIndex), from, done);
    }
    this.size = Math.max(this.size, offset + bytes.length);
  }

  /** Marks a page as dirty, saving its synced version, and returns the buffer to write to. */
  #dirtyPage(pageIndex: number): Buffer {
    const page = this.#pages.get(pageIndex);
    this.#abandoned.delete(pageIndex);
    const isShared = this.#shared?.delete(pageIndex) === true;
    if (page === undefined || !this.#syncedPages.has(pageIndex))
      this.#syncedPages.set(pageIndex, page ?? null);
    else if (!isShared) return page;
    const changed = page === undefined ? Buffer.alloc(PAGE) : Buffer.from(page);
    this.#pages.set(pageIndex, changed);
    return changed;
  }

  /** Returns a function that restores the current state. It invalidates all other checkpoints. */
  checkpoint(): () => void {
    const { size, reservedEnd } = this;
    const syncedSize = this.#syncedSize;
    const abandoned = new Set(this.#abandoned);
    const maps = [checkpointOf(this.#pages), checkpointOf(this.#syncedPages)];
    this.#shared = new Set(this.#syncedPages.keys());
    return () => {
      Object.assign(this, { size, reservedEnd });
      this.#syncedSize = syncedSize;
      this.#abandoned = abandoned;
      for (const restore of maps) restore();
    };
  }

  /** Returns a copy truncated to `size` bytes. */
  truncatedCopy(size: number): FileContent {
    const copy = new FileContent();
    for (const [pageIndex, page] of this.#pages) {
      if (pageIndex * PAGE >= size) continue;
      // Dirty pages are modified in place, so they must be copied instead of shared.
      copy.#pages.set(pageIndex, this.#syncedPages.has(pageIndex) ? Buffer.from(page) : page);
      const syncedPage = this.#syncedPages.get(pageIndex);
      if (syncedPage !== undefined) copy.#syncedPages.set(pageIndex, syncedPage);
    }
    copy.size = size;
    copy.#syncedSize = Math.min(this.#syncedSize, size);
    copy.#clearEnd();
    return copy;
  }

  /**
   * Zeroes the last page beyond the end of the file, so that extending the file exposes only zeros.
   */
  #clearEnd(): void {
    const [pageIndex, from] = locatePage(this.size);
    if (from > 0 && this.#pages.has(pageIndex)) this.#dirtyPage(pageIndex).fill(0, from);
  }

  failSync(): void {
    for (const pageIndex of this.#syncedPages.keys()) this.#abandoned.add(pageIndex);
  }

  sync(): void {
    for (const pageIndex of this.#syncedPages.keys())
      if (!this.#abandoned.has(pageIndex)) this.#syncedPages.delete(pageIndex);
    this.#syncedSize = this.size;
  }

  get isDirty(): boolean {
    return this.#syncedPages.size > 0;
  }

  /** Whether a sync has to store more than data: a new size, or the location of new pages. */
  get hasGrown(): boolean {
    if (this.size !== this.#syncedSize) return true;
    return [...this.#syncedPages.values()].some((page) => page === null || page === RESERVED);
  }

  /** Returns the offsets of the sectors that a power failure could change, in order. */
  unsyncedSectors(): number[] {
    const offsets: number[] = [];
    for (const [pageIndex, syncedPage] of this.#syncedPages) {
      const start = pageIndex * PAGE;
      const page = this.#pages.get(pageIndex);
      for (let from = 0; from < PAGE && start + from < this.size; from += SECTOR) {
        const to = Math.min(from + SECTOR, this.size - start);
        if (
          this.isAppended(start + from) ||
          page?.compare(syncedPage ?? RESERVED, from, to, from, to)
        )
          offsets.push(start + from);
      }
    }
    return offsets.sort((left, right) => left - right);
  }

  /** Returns whether the sector at an offset has bytes beyond the synced end of the file. */
  isAppended(offset: number): boolean {
    return Math.min(offset + SECTOR, this.size) > this.#syncedSize;
  }

  /** Simulates a power failure that loses the unsynced sectors at the given offsets. */
  loseSectors(offsets: readonly number[], keepsSize = false): void {
    for (const offset of offsets) {
      const [pageIndex, from] = locatePage(offset);
      const page = this.#pages.get(pageIndex);
      if (page)
        (this.#syncedPages.get(pageIndex) ?? RESERVED).copy(page, from, from, from + SECTOR);
    }
    const end = offsets.find((offset) => this.isAppended(offset)) ?? this.size;
    this.#persist(() => PAGE, end, keepsSize);
  }

  /**
   * Simulates a power failure. Discards a random part of the unsynced data, or all of it if
   * `losesAll` is set. Returns whether it has lost any data.
   */
  cutPower(randomInt: RandomInt, losesAll: boolean, keepsSize = false): boolean {
    const before = this.unsyncedSectors().map((offset) => ({
      offset,
      bytes: this.read(offset, SECTOR),
    }));
    if (losesAll) this.#persist(() => 0, this.#syncedSize, keepsSize);
    else this.#persist(() => choosePersistedBytes(randomInt), this.size, keepsSize);
    return before.some(({ offset, bytes }) => !bytes.equals(this.read(offset, SECTOR)));
  }

  /** Keeps the start of each dirty page, and no appended data beyond `sizeMax`. */
  #persist(chooseBytes: () => number, sizeMax: number, keepsSize: boolean): void {
    const { size } = this;
    // Pages reach the disk in any order, but no appended data survives beyond a part that was lost.
    let end = sizeMax;
    for (const [pageIndex, syncedPage] of [...this.#syncedPages].sort(
      ([left], [right]) => left - right,
    )) {
      const start = pageIndex * PAGE;
      const keptBytes = this.#abandoned.has(pageIndex) ? 0 : chooseBytes();
      if (keptBytes >= PAGE) continue;
      const page = this.#dirtyPage(pageIndex);
      if (syncedPage === null) page.fill(0, keptBytes);
      else syncedPage.copy(page, keptBytes, keptBytes);
      if (start + PAGE > this.#syncedSize) end = Math.min(end, start + keptBytes);
    }
    this.size = Math.min(this.size, Math.max(end, this.#syncedSize));
    for (const [pageIndex, page] of this.#pages) {
      if (pageIndex * PAGE < this.size) continue;
      if (page === RESERVED || this.#syncedPages.get(pageIndex) === RESERVED)
        this.#pages.set(pageIndex, RESERVED);
      else this.#pages.delete(pageIndex);
    }
    this.#clearEnd();
    if (keepsSize) this.size = size;
    this.sync();
  }
}

/** Chooses how many bytes of a dirty page reached the disk: none, all, or some whole sectors. */
function choosePersistedBytes(randomInt: RandomInt): number {
  return [0, PAGE, SECTOR * randomInt(PAGE / SECTOR)][randomInt(3)] ?? 0;
}

/** Converts a file offset to a page index and an offset within that page. */
function locatePage(offset: number): [nth: number, from: number] {
  return [Math.floor(offset / PAGE), offset % PAGE];
}
