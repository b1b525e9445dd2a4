/** Lets a parser move through a text of which only a part is in memory. */

import type { Source } from '../format-error.ts';
import { errorAt, positionIn } from '../format-error.ts';

/** A parser may look this far past the end of an item, for example to quote it in an error. */
const LOOKAHEAD = 16;
/** An event of this length is unclosed if another one begins inside it, at the start of a line. */
const UNCLOSED_LENGTH = 1 << 22;

export class TextWindow {
  part: Source;
  /** The offset of `part` in the whole text. */
  offset = 0;
  /** The offset in `part` before which the text is no longer needed. */
  cursor = 0;
  readonly #chunks: Iterator<string>;

  constructor(name: string, chunks: Iterable<string>, start = { line: 1, column: 1 }) {
    this.part = { name, text: '', start };
    this.#chunks = chunks[Symbol.iterator]();
  }

  /**
   * Reads on until `part` holds the item at the cursor, and returns its end, or else the end of `part`.
   * `findEnd` returns -1 for an incomplete item. With `isEvent`, reading stops in an unclosed event.
   */
  reach(findEnd: (text: string, from: number) => number, isEvent = false): number {
    for (;;) {
      const { text } = this.part;
      const found = findEnd(text, this.cursor);
      const end = found < 0 ? text.length : found;
      if (end + LOOKAHEAD < text.length) return end;
      const rest = text.slice(this.cursor);
      const isUnclosed = isEvent && rest.length > UNCLOSED_LENGTH && /\n ?\{/.test(rest);
      if (isUnclosed || !this.#extend(rest)) return end;
    }
  }

  /** Moves the cursor past the characters of a sticky pattern. Returns the next one, or "" at the end. */
  skip(run: RegExp): string {
    this.reach((text) => {
      run.lastIndex = this.cursor;
      if (run.test(text)) this.cursor = run.lastIndex;
      return this.cursor;
    });
    return this.part.text.charAt(this.cursor);
  }

  /** Yields the items of `parse`, and closes the file even if parsing stops early. */
  *read<T>(parse: (window: TextWindow) => Iterable<T>): Generator<T> {
    try {
      yield* parse(this);
    } finally {
      this.#chunks.return?.();
    }
  }

  /** Doubles the unread text, so that the attempts to parse a long item take linear time in total. */
  #extend(rest: string): boolean {
    const pieces = [rest];
    for (let added = 0, next; added <= rest.length && !(next = this.#chunks.next()).done;) {
      pieces.push(next.value);
      added += next.value.length;
    }
    if (pieces.length === 1) return false;
    const { part, cursor } = this;
    try {
      const text = pieces.filter(Boolean).join('');
      this.part = { name: part.name, text, start: positionIn(part, cursor) };
    } catch {
      throw errorAt(
        part,
        cursor,
        'a line or value that is too long to parse',
        'one event per line',
      );
    }
    this.offset += cursor;
    this.cursor = 0;
    return true;
  }
}

/** Copies a string, because V8 keeps a whole text in memory for a slice of 13 characters or more. */
export const detach = (slice: string): string => (slice.length < 13 ? slice : ` ${slice}`.slice(1));
