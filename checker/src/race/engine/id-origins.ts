/** Records where the integer IDs of one run came from, so that only generated ones are renamed. */

import { isReference } from './values.ts';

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
  /** Whether a caller may have chosen the ID. */
  readonly mayBeArgument?: boolean;
}

const ID_FIELDS = new Set(['id', '_id', 'insertId']);

export class IdOrigins {
  /** The calls that may have sent a request which can create a record. */
  readonly creators = new Set<string>();
  /** Whether a service whose counters are unknown may have issued IDs. */
  isOpaque = false;
  /** Whether a counter was advanced that may count something other than IDs. */
  hasAlteredData = false;
  /** The integers in the arguments of the calls so far. */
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

  /**
   * Adds the `id` fields of a result that the calls may have issued from a counter in memory or in a
   * script. No experiment can move such a counter, so the name of the field is the only evidence. The
   * outcome names each field in which it excused a difference.
   */
  addDeclared(result: unknown, owner: string): void {
    const seen = new Set<unknown>();
    const visit = (value: unknown, mayBeNew: boolean): void => {
      if (!isReference(value) || ArrayBuffer.isView(value) || seen.has(value)) return;
      seen.add(value);
      for (const [field, part] of Object.entries(value)) {
        const isId = mayBeNew && ID_FIELDS.has(field) && !isReference(part);
        const id = isId ? /^\D*([1-9]\d*)\D*$/.exec(String(part))?.[1] : undefined;
        if (id !== undefined && this.of(id).length === 0)
          this.add(id, {
            source: '',
            position: 'new',
            owner: '',
            mayBeArgument: this.passedIn.has(id),
          });
        // A list may show the records of other calls.
        visit(part, mayBeNew || Array.isArray(value));
      }
    };
    if (this.isOpaque || this.creators.size > 0)
      visit(result, this.isOpaque || this.creators.has(owner));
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
