/** The JSON file format in which `race()` saves a failure. */

const FORMAT = 'porcupine-ts/race@2';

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

export interface SavedFinding {
  /** One line about the finding. */
  readonly summary: string;
  /** The lines of the failure message. */
  readonly message: readonly string[];
  /** The sequence diagram, or null if the file has none. */
  readonly scene: SequenceDiagram | null;
  /** The replay string. Pass it to `race()` as `replay` to reproduce the failure. */
  readonly replay: string;
}

/** A failure saved by `race()`. Its own fields describe the worst finding. */
export interface RaceFile extends SavedFinding {
  /** The name of the test. */
  readonly name: string;
  /** The other findings of the search, worst first. */
  readonly others: readonly SavedFinding[];
}

/** The field that holds the replay string, in each version of the format. */
const REPLAY_FIELDS: ReadonlyMap<unknown, string> = new Map([
  ['porcupine-ts/race@1', 'again'],
  [FORMAT, 'replay'],
]);

/** Returns whether `text` looks like a failure saved by `race()`, without parsing it. */
export const isRaceFile = (text: string): boolean =>
  /^\s*\{\s*"/.test(text) && /"format"\s*:\s*"porcupine-ts\\?\/race@\d+"/.test(text);

/** Returns null if the finding is malformed. Version 1 may lack the summary and the diagram. */
function readFinding(stored: unknown, replayField: string): SavedFinding | null {
  const replay: unknown = Reflect.get(Object(stored), replayField);
  const { message = [], summary, scene = null } = Object(stored) as Partial<SavedFinding>;
  if (typeof replay !== 'string' || !Array.isArray(message)) return null;
  return { summary: summary ?? message[0] ?? '', message, scene, replay };
}

/**
 * Parses a failure saved by `race()`, in any version of the format. Throws a SyntaxError that names
 * `file` if the text is invalid.
 */
export function parseRaceFile(text: string, file: string): RaceFile {
  let content: { format?: unknown; name?: string; others?: unknown } | null;
  try {
    content = JSON.parse(text) as typeof content;
  } catch (error) {
    throw new SyntaxError(`${file} is not valid JSON. Fix or delete the file.`, { cause: error });
  }
  const reject = (): never => {
    throw new SyntaxError(`${file} is not in the ${FORMAT} format. Fix or delete the file.`);
  };
  const { format, name = '', others = [] } = content ?? {};
  const replayField = REPLAY_FIELDS.get(format) ?? reject();
  const read = (stored: unknown): SavedFinding => readFinding(stored, replayField) ?? reject();
  return { name, ...read(content), others: Array.isArray(others) ? others.map(read) : reject() };
}

export const serializeRaceFile = (content: RaceFile): string =>
  `${JSON.stringify({ format: FORMAT, ...content }, null, 2)}\n`;
