// The faults that slow one disk. If several overlap, the longest delay applies.

export class Delays<Key> {
  readonly #faults = new Map<Key, { readonly ms: number; hasDelayed: boolean }>();

  /** The time that a call has to wait, or 0 if the disk works normally. */
  get ms(): number {
    let longestMs = 0;
    for (const { ms } of this.#faults.values()) longestMs = Math.max(longestMs, ms);
    return longestMs;
  }

  begin(key: Key, ms: number): void {
    this.#faults.set(key, { ms, hasDelayed: false });
  }

  /** Records that a call is waiting, which gives every active fault an effect. */
  noteCall(): void {
    for (const fault of this.#faults.values()) fault.hasDelayed = true;
  }

  /** Returns whether the fault has delayed a call. */
  end(key: Key): boolean {
    const hasDelayed = this.#faults.get(key)?.hasDelayed === true;
    this.#faults.delete(key);
    return hasDelayed;
  }
}
