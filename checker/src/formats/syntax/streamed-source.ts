/** Presents a large file to the readers as a `Source` whose text stays out of memory. */

import type { Source, StreamedSource, TextPosition } from '../format-error.ts';
import { errorAt, isStreamed } from '../format-error.ts';
import { TextWindow } from './text-window.ts';

export { positionIn } from '../format-error.ts';

const HEAD_LENGTH = 1 << 20;

/** Returns enough of the start of a text to detect its format. */
export const headOf = (source: Source): string => (isStreamed(source) ? source.head : source.text);

export const windowOf = (source: Source): TextWindow =>
  new TextWindow(source.name, isStreamed(source) ? source.chunks() : [source.text], source.start);

/** Records where lines start, outside the JavaScript heap. */
class LineIndex {
  #starts = new Float64Array(1024);
  #count = 1;

  *record(chunks: Iterable<string>): Generator<string> {
    let offset = 0;
    let line = 1;
    for (const chunk of chunks) {
      for (let end = chunk.indexOf('\n'); end >= 0; end = chunk.indexOf('\n', end + 1)) {
        const starts = this.#starts;
        if (line === starts.length) (this.#starts = new Float64Array(2 * line)).set(starts);
        this.#starts[line++] = offset + end + 1;
      }
      this.#count = Math.max(this.#count, line);
      offset += chunk.length;
      yield chunk;
    }
  }

  locate(offset: number): TextPosition {
    let line = 1;
    while (line < this.#count && (this.#starts[line] ?? 0) <= offset) line++;
    return { line, column: offset - (this.#starts[line - 1] ?? 0) + 1 };
  }
}

function readAll(name: string, chunks: Iterable<string>): string {
  const pieces = [...chunks];
  try {
    return pieces.join('');
  } catch {
    throw errorAt(
      { name, text: '' },
      0,
      'a file that is too long for one string',
      'a history in a format that is read in parts',
    );
  }
}

/**
 * Returns a source that the readers parse without holding its text. `open` returns the text in
 * chunks, and is called once for each pass.
 *
 * @example
 * ```ts
 * function* chunks(): Generator<string> {
 *   for (const part of ['history-1.edn', 'history-2.edn']) yield readFileSync(part, 'utf8');
 * }
 * const history = readSources([openSource('history.edn', chunks)]);
 * ```
 */
export function openSource(name: string, open: () => Iterable<string>): Source {
  let head = '';
  for (const chunk of open()) if ((head += chunk).length > HEAD_LENGTH) break;
  if (head.length <= HEAD_LENGTH) return { name, text: head };
  const lines = new LineIndex();
  const source: StreamedSource = {
    name,
    head,
    get text(): string {
      return readAll(name, open());
    },
    chunks: () => lines.record(open()),
    locate: (offset) => lines.locate(offset),
  };
  return source;
}
