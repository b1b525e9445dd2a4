/** Regroups the chunks of an EDN or JSON history into parts that end between two events. */

import type { Source, TextPosition } from './format-error.ts';
import { errorAt, positionIn } from './format-error.ts';

/** An event of this length is unclosed if another one begins inside it, at the start of a line. */
const UNCLOSED_LENGTH = 1 << 22;

const [NEWLINE, RETURN, SPACE, QUOTE, SEMICOLON, BACKSLASH, UNDERSCORE] = [
  10, 13, 32, 34, 59, 92, 95,
];
const [OPEN_BRACE, CLOSE_BRACE] = [123, 125];

/** Follows the nesting of brackets from one chunk to the next. */
class Scanner {
  /** The bracket that ends the list around the events, or the empty string outside such a list. */
  listEnd = '';
  #depth = 0;
  /** The character that opened the current string or comment, or 0. */
  #inside = 0;
  #isEscaped = false;
  #previous = 0;

  /** Returns the chunk with spaces for the brackets around the events, and the end of its last event. */
  scan(chunk: string): readonly [text: string, end: number] {
    let [text, copied, end] = ['', 0, 0];
    for (let index = 0; index < chunk.length; index++) {
      const code = chunk.charCodeAt(index);
      if (this.#inside === SEMICOLON) {
        if (code === NEWLINE || code === RETURN) this.#inside = 0;
      } else if (this.#isEscaped || code === BACKSLASH) this.#isEscaped = !this.#isEscaped;
      else if (code === QUOTE) this.#inside ^= QUOTE;
      else if (this.#inside === QUOTE || code <= SPACE) continue;
      else if (code === SEMICOLON) this.#inside = code;
      else {
        if (this.#depth === 0 && this.#togglesList(chunk.charAt(index))) {
          text += `${chunk.slice(copied, index)} `;
          copied = index + 1;
        } else if (code === OPEN_BRACE || code === 91 || code === 40) this.#depth++;
        else if ((code === CLOSE_BRACE || code === 93 || code === 41) && --this.#depth <= 0)
          end = index + 1;
        this.#previous = code;
      }
    }
    return [text + chunk.slice(copied), end];
  }

  #togglesList(character: string): boolean {
    if (character === this.listEnd) this.listEnd = '';
    // A list after `#_` is discarded as a whole.
    else if (this.listEnd !== '' || !'[('.includes(character) || this.#previous === UNDERSCORE)
      return false;
    else this.listEnd = character === '[' ? ']' : ')';
    return true;
  }
}

/** Syntax errors are left to the parser of a part, except for a list of events that never ends. */
export function* splitEvents(chunks: Iterable<string>, name: string): Generator<Source> {
  const scanner = new Scanner();
  let start: TextPosition = { line: 1, column: 1 };
  let [rest, hasEvents] = ['', false];
  for (const chunk of chunks) {
    const [text, end] = scanner.scan(chunk);
    const isUnclosed = hasEvents && rest.length > UNCLOSED_LENGTH && /\n ?\{/.test(text);
    if (end > 0 || isUnclosed) {
      const part = { name, text: rest + text.slice(0, end), start };
      yield part;
      [start, rest, hasEvents] = [positionIn(part, Infinity), '', true];
    }
    rest += text.slice(end);
  }
  const last = { name, text: rest, start };
  yield last;
  if (scanner.listEnd !== '')
    throw errorAt(last, 0, 'unexpected end of input', `"${scanner.listEnd}"`);
}
