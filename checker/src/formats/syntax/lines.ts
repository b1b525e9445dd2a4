/** Splits text into lines terminated by "\n", "\r\n" or "\r". */

import type { Source } from '../format-error.ts';
import { windowOf } from './streamed-source.ts';
import type { TextWindow } from './text-window.ts';

export interface SourceLine {
  readonly line: string;
  /** The offset of the line in the whole text. */
  readonly at: number;
  /** The part of the text that has the line at the offset `from`. */
  readonly part: Source;
  readonly from: number;
}

const LINE_END = /[\r\n]/g;

function findLineEnd(text: string, from: number): number {
  LINE_END.lastIndex = from;
  return LINE_END.test(text) ? LINE_END.lastIndex - 1 : -1;
}

/** Yields each non-blank line, without trailing whitespace. */
export function* linesIn(window: TextWindow): Generator<SourceLine> {
  while (window.skip(/[\r\n]+/y) !== '') {
    const end = window.reach(findLineEnd);
    const { part, cursor: from, offset } = window;
    const line = part.text.slice(from, end).trimEnd();
    if (line !== '') yield { line, at: offset + from, part, from };
    window.cursor = end;
  }
}

export const nonBlankLines = (source: Source): Generator<SourceLine> =>
  windowOf(source).read(linesIn);
