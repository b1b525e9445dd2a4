/** A queue of work, ordered by rank and then by age. */
export class Agenda<T> {
  /** The next item is the last. */
  readonly #entries: { readonly rank: number; readonly item: T }[] = [];

  get isEmpty(): boolean {
    return this.#entries.length === 0;
  }

  /** The lowest rank, or infinity if there is no work. */
  get rank(): number {
    return this.#entries.at(-1)?.rank ?? Infinity;
  }

  add(rank: number, item: T): void {
    let low = 0;
    let high = this.#entries.length;
    while (low < high) {
      const middle = (low + high) >> 1;
      if ((this.#entries[middle]?.rank ?? 0) > rank) low = middle + 1;
      else high = middle;
    }
    this.#entries.splice(low, 0, { rank, item });
  }

  take(): T | undefined {
    return this.#entries.pop()?.item;
  }
}
