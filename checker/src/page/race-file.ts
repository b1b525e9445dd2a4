/**
 * The file that keeps a failure of a race: written by race/kept.ts, shown by race-page.ts.
 */

const FORMAT = 'porcupine-ts/race@1';

/** One line of the picture: something that happened to a call. */
export interface SceneRow {
  /** Its client: a letter, or `then` for the last calls. */
  readonly client: string;
  /** `end`: the call is answered; `open`: it never is. */
  readonly kind: 'call' | 'question' | 'answer' | 'push' | 'timer' | 'end' | 'open';
  readonly text: string;
  /** Of questions, answers and pushes: the dependency, and the row in which it set out. */
  readonly of?: string;
  readonly since?: number;
}

/** What happened, in its order. */
export interface Scene {
  readonly clients: readonly string[];
  readonly rows: readonly SceneRow[];
}

export interface RaceFile {
  readonly format: typeof FORMAT;
  /** Of the test. */
  readonly name: string;
  /** Makes the same happen again. */
  readonly again: string;
  /** What the test showed, line by line. */
  readonly message: readonly string[];
  /** Not in older files. */
  readonly scene?: Scene;
}

export const isRaceFile = (text: string): boolean =>
  /^\s*\{\s*"/.test(text) && /"format"\s*:\s*"porcupine-ts\\?\/race@1"/.test(text);

/** Throws a SyntaxError that names the file. */
export function parseRaceFile(text: string, file: string): RaceFile {
  let content: Partial<RaceFile> | null;
  try {
    content = JSON.parse(text) as Partial<RaceFile> | null;
  } catch (error) {
    throw new SyntaxError(`${file} is no JSON: mend it, or delete it`, { cause: error });
  }
  const { format, name = '', again, message = [], scene } = content ?? {};
  if (format !== FORMAT || typeof again !== 'string' || !Array.isArray(message))
    throw new SyntaxError(`${file} is no ${FORMAT}: mend it, or delete it`);
  return { format, name, again, message, ...(scene !== undefined && { scene }) };
}

export const raceFile = (content: Omit<RaceFile, 'format'>): string =>
  `${JSON.stringify({ format: FORMAT, ...content }, null, 2)}\n`;
