/** The JSON file format in which `race()` saves a failure. */

const FORMAT = 'porcupine-ts/race@1';

/** Starts the paragraph of a failure message that lists its cause. */
export const CAUSE_TITLE = 'Likely cause, in the order of execution:';

/** One event in the sequence diagram of a run. */
export interface SequenceDiagramRow {
  /** The client's letter, `then` for the final calls, or `object` for background work. */
  readonly client: string;
  /**
   * The event type. `question` is a request, `answer` a response and `push` a notification. `end`
   * marks the return of a call, and `open` marks a call or notification that was still pending when
   * the run ended, or stands for folded requests.
   */
  readonly kind: 'call' | 'question' | 'answer' | 'push' | 'timer' | 'end' | 'open';
  readonly text: string;
  /** The name of the dependency. Set for requests, responses and notifications. */
  readonly of?: string;
  /** The index of the row in which the message was sent. */
  readonly since?: number;
}

/** The sequence diagram of a run: its clients, and its events in execution order. */
export interface SequenceDiagram {
  readonly clients: readonly string[];
  readonly rows: readonly SequenceDiagramRow[];
}

/** A failure saved by `race()`. Its `again`, `message` and `scene` describe the worst finding. */
export interface RaceFile {
  readonly format: typeof FORMAT;
  /** The name of the test. */
  readonly name: string;
  /** The replay string. Pass it to `race()` as `replay` to reproduce the failure. */
  readonly again: string;
  /** The lines of the failure message. */
  readonly message: readonly string[];
  /** The sequence diagram. Absent in older files. */
  readonly scene?: SequenceDiagram;
  /** One line about the worst finding. Absent in older files. */
  readonly summary?: string;
  /** The other findings of the search, worst first. Absent if there are none. */
  readonly others?: readonly Pick<RaceFile, 'summary' | 'again' | 'message' | 'scene'>[];
}

/** Returns whether `text` looks like a failure saved by `race()`, without parsing it. */
export const isRaceFile = (text: string): boolean =>
  /^\s*\{\s*"/.test(text) && /"format"\s*:\s*"porcupine-ts\\?\/race@1"/.test(text);

/**
 * Parses a failure saved by `race()`. Throws a SyntaxError that names `file` if the text is
 * invalid.
 */
export function parseRaceFile(text: string, file: string): RaceFile {
  let content: Partial<RaceFile> | null;
  try {
    content = JSON.parse(text) as Partial<RaceFile> | null;
  } catch (error) {
    throw new SyntaxError(`${file} is not valid JSON. Fix or delete the file.`, { cause: error });
  }
  const { format, name = '', again, message = [], scene, summary, others = [] } = content ?? {};
  const isValid =
    Array.isArray(others) &&
    [{ again, message }, ...others].every(
      (each) => typeof each?.again === 'string' && Array.isArray(each.message),
    );
  if (format !== FORMAT || again === undefined || !isValid)
    throw new SyntaxError(`${file} is not in the ${FORMAT} format. Fix or delete the file.`);
  return {
    format,
    name,
    again,
    message,
    ...(scene !== undefined && { scene }),
    ...(summary !== undefined && { summary }),
    ...(others.length > 0 && { others }),
  };
}

export const serializeRaceFile = (content: Omit<RaceFile, 'format'>): string =>
  `${JSON.stringify({ format: FORMAT, ...content }, null, 2)}\n`;
