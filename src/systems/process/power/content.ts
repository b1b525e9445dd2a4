// What is in a file, and what of it is on the disk. Until somebody syncs a file, a power cut may keep each page that
// was written, lose it or tear it; what made the file longer survives up to some point.

const PAGE = 4096;
/** A disk writes a sector whole or not at all. */
const SECTOR = 512;

/** Stands for every allocated page that has not been written. A write replaces it with a copy. */
const RESERVED = Buffer.alloc(PAGE);

/** A number from 0 up to `below`, exclusive. */
export type Draw = (below: number) => number;

export class Content {
  size = 0;
  /** The end of the reserved space, which may lie beyond the end of the file. */
  reservedEnd = 0;
  readonly #pages = new Map<number, Buffer>();
  /** Pages as they are on the disk, where they have changed since; null where there was none. */
  readonly #old = new Map<number, Buffer | null>();
  #syncedSize = 0;

  /** How many pages it has in memory. */
  get pages(): number {
    return this.#pages.size;
  }

  /** How many pages a write would add. */
  missing(offset: number, length: number): number {
    let count = 0;
    for (let at = offset - (offset % PAGE); at < offset + length; at += PAGE) {
      if (!this.#pages.has(at / PAGE)) count++;
    }
    return count;
  }

  /** Allocates the pages of a range, so that writing them needs no more space. */
  reserve(offset: number, length: number): void {
    this.reservedEnd = Math.max(this.reservedEnd, offset + length);
    for (let [nth] = placeOf(offset); nth * PAGE < offset + length; nth++) {
      if (!this.#pages.has(nth)) this.#pages.set(nth, RESERVED);
    }
  }

  /** Zeroes a range without changing the size. Its pages stay allocated. */
  zero(offset: number, length: number): void {
    for (const [nth, page] of this.#pages) {
      const from = Math.max(0, offset - nth * PAGE);
      const to = Math.min(PAGE, offset + length - nth * PAGE);
      if (from < to && page !== RESERVED) this.#changing(nth).fill(0, from, to);
    }
  }

  read(offset: number, length: number): Buffer {
    const found = Buffer.alloc(Math.max(0, Math.min(length, this.size - offset)));
    for (let done = 0; done < found.length;) {
      const [nth, from] = placeOf(offset + done);
      const page = this.#pages.get(nth);
      page?.copy(found, done, from);
      done += PAGE - from;
    }
    return found;
  }

  write(offset: number, bytes: Buffer): void {
    for (let done = 0; done < bytes.length;) {
      const [nth, from] = placeOf(offset + done);
      done += bytes.copy(this.#changing(nth), from, done);
    }
    this.size = Math.max(this.size, offset + bytes.length);
  }

  /** A page that is not on the disk as it is. */
  #changing(nth: number): Buffer {
    const page = this.#pages.get(nth);
    if (page !== undefined && this.#old.has(nth)) return page;
    this.#old.set(nth, page ?? null);
    const changed = page === undefined ? Buffer.alloc(PAGE) : Buffer.from(page);
    this.#pages.set(nth, changed);
    return changed;
  }

  /** The same, cut off at `size`. */
  shortened(size: number): Content {
    const made = new Content();
    for (const [nth, page] of this.#pages) {
      if (nth * PAGE >= size) continue;
      // Whoever writes to what is not on the disk writes in place.
      made.#pages.set(nth, this.#old.has(nth) ? Buffer.from(page) : page);
      const old = this.#old.get(nth);
      if (old !== undefined) made.#old.set(nth, old);
    }
    made.size = size;
    made.#syncedSize = Math.min(this.#syncedSize, size);
    made.#clearEnd();
    return made;
  }

  /** Whoever makes a file longer finds zeros there. */
  #clearEnd(): void {
    const [nth, from] = placeOf(this.size);
    if (from > 0 && this.#pages.has(nth)) this.#changing(nth).fill(0, from);
  }

  sync(): void {
    this.#old.clear();
    this.#syncedSize = this.size;
  }

  /** What is left after a power cut. `losesAll`: of what was not synced, nothing. */
  cut(draw: Draw, losesAll: boolean): void {
    // Pages reach the disk in any order, but a file is never longer than what has reached it.
    let end = this.size;
    for (const [nth, old] of [...this.#old].sort(([one], [other]) => one - other)) {
      const start = nth * PAGE;
      const kept = losesAll ? 0 : keptOfPage(draw);
      if (kept >= PAGE) continue;
      const page = this.#changing(nth);
      if (old === null) page.fill(0, kept);
      else old.copy(page, kept, kept);
      if (start + PAGE > this.#syncedSize) end = Math.min(end, start + kept);
    }
    // Nothing but its size tells of a file that was made longer and not written to.
    if (losesAll) end = this.#syncedSize;
    this.size = Math.min(this.size, Math.max(end, this.#syncedSize));
    for (const [nth, page] of this.#pages) {
      if (nth * PAGE < this.size) continue;
      if (page === RESERVED || this.#old.get(nth) === RESERVED) this.#pages.set(nth, RESERVED);
      else this.#pages.delete(nth);
    }
    this.#clearEnd();
    this.sync();
  }
}

/** How many bytes of a page have reached the disk: none, all, or some sectors. */
function keptOfPage(draw: Draw): number {
  return [0, PAGE, SECTOR * draw(PAGE / SECTOR)][draw(3)] ?? 0;
}

/** The page of a place in a file, and the place in that page. */
function placeOf(offset: number): [nth: number, from: number] {
  return [Math.floor(offset / PAGE), offset % PAGE];
}
