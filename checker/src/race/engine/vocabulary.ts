/** Records the parts of names and messages that differ between executions of the same calls. */

export const WORD: RegExp = /[\w-]+/g;

/** The fixed text around the generated part of a word, such as `upload-` in `upload-xkqzwe`. */
interface Frame {
  readonly prefix: string;
  readonly suffix: string;
}

interface Directory {
  readonly name: string;
  readonly path: string;
}

export const wordsOf = (text: string): string[] => text.match(WORD) ?? [];

/** Returns the parts up to the first that differs. A frame ends at a hyphen or an underscore. */
function commonStart([first = [], ...others]: readonly string[][]): string[] {
  const end = first.findIndex((part, index) => others.some((other) => other[index] !== part));
  return first.slice(0, end);
}

function frameOf(words: readonly string[]): Frame {
  const prefix = commonStart(words.map((word) => word.split(/(?<=[-_])/))).join('');
  const rests = words.map((word) => word.slice(prefix.length).split(/(?=[-_])/));
  const suffix = commonStart(rests.map((parts) => parts.toReversed()));
  return { prefix, suffix: suffix.toReversed().join('') };
}

export class Vocabulary {
  /** The listed directories, whose paths depend on the machine and often on the process. */
  readonly directories: readonly Directory[];
  /** The masked words, such as `upload-*`, that need no further repetition of a run. */
  readonly examined: Set<string> = new Set(['*']);
  readonly #frames = new Map<string, Frame>();

  constructor(directories: readonly Directory[] = []) {
    this.directories = directories;
  }

  /** Takes one text from several executions. A word is generated if each of them has another. */
  learn(samples: readonly string[]): void {
    if (new Set(samples.map((text) => text.replaceAll(WORD, '*'))).size > 1) return;
    const rows = samples.map(wordsOf);
    for (const [index, word] of (rows[0] ?? []).entries()) {
      const column = rows.map((row) => row[index] ?? '');
      if (new Set(column).size === column.length && !this.#frames.has(word))
        this.#frames.set(word, frameOf(column));
    }
  }

  /** Returns the word itself unless it is known to have a generated part. */
  replaceGenerated(word: string, replace: (part: string) => string): string {
    const frame = this.#frames.get(word);
    if (frame === undefined) return word;
    const { prefix, suffix } = frame;
    return prefix + replace(word.slice(prefix.length, word.length - suffix.length)) + suffix;
  }
}
