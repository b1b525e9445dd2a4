/** Records where the integer IDs of one run came from, so that only generated ones are renamed. */

export interface IdOrigin {
  /** The table or counter that the ID belongs to, or an empty string if that is unknown. */
  readonly source: string;
  /**
   * `new` if the run generated the ID, and `fixed` if no counter did. For a row that existed before
   * the calls, this is its position in the table, which stays the same when `reset` inserts it again.
   */
  readonly position: number | 'new' | 'fixed';
  /** The call that received the ID. */
  readonly owner: string;
}

export class IdOrigins {
  /** @deprecated This set is always empty. */
  readonly creators = new Set<string>();
  /** Whether a service whose counters are unknown may have issued IDs. */
  isOpaque = false;
  /** Whether a counter was advanced that may count something other than IDs. */
  hasAlteredData = false;
  /** @deprecated This set is always empty. */
  readonly passedIn = new Set<string>();
  readonly #origins = new Map<string, IdOrigin[]>();

  get mayHaveCounters(): boolean {
    return this.isOpaque || this.#origins.size > 0;
  }

  add(id: string, origin: IdOrigin): void {
    const known = this.of(id);
    if (!known.some(({ source, owner }) => source === origin.source && owner === origin.owner))
      this.#origins.set(id, [...known, origin]);
  }

  of(id: string): readonly IdOrigin[] {
    return this.#origins.get(id) ?? [];
  }

  /** Returns whether `id` is the only new ID of `source` that the call `owner` received. */
  isOnlyNewId(id: string, source: string, owner: string): boolean {
    const isMatch = (origin: IdOrigin): boolean =>
      origin.source === source && origin.owner === owner && origin.position === 'new';
    return [...this.#origins].every(([other, origins]) => origins.some(isMatch) === (other === id));
  }
}
