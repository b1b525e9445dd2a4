// Turns the bytes of messages and file writes into text for a report. Letters in binary data are mostly
// accidents, so it shows only the definition's description, JSON, or the test's values.

import { FRESH_VALUE, indexOfValue, stringsIn } from '../../lab/run/values.ts';
import type { ProcessDefinition } from '../server/definition.ts';
import { outside } from './world.ts';

const BINARY = /(?:(?!\s)[\p{Cc}\uFFFD])+/u;
const JSON_START = /\[?\{\s*"[\w$-]+"\s*:/;

/** A shorter value would occur in binary data by chance. */
const VALUE_LENGTH_MIN = 3;
const VALUES_MAX = 4;

/** Only this much of each message or write is searched. */
const BYTES_MAX = 8192;

type Describers = Pick<ProcessDefinition, 'describeMessage' | 'describeRecord'>;

/** A faulty callback must not disturb the run, and a partial message is no mistake of its own. */
function tryDescribing(describe: () => unknown): string | null {
  try {
    const text = outside(describe);
    return typeof text === 'string' && text.trim() !== '' ? text.trim() : null;
  } catch {
    return null;
  }
}

/** Returns the JSON between binary fields. The bytes of a length or a checksum may look like text. */
const jsonIn = (text: string): string[] =>
  text.split(BINARY).flatMap((piece) => {
    const start = piece.search(JSON_START);
    const end = piece.search(/[}\]][^}\]"]{0,8}$/);
    return start < 0 ? [] : piece.slice(start, end > start ? end + 1 : undefined);
  });

export class Decoder {
  /** The run's history, which grows as the clients send their operations. */
  history: readonly { readonly input?: object | undefined }[] = [];
  readonly #describers: Describers;
  readonly #values = new Set<string>();
  #eventsRead = 0;

  constructor(describers: Describers = {}) {
    this.#describers = describers;
  }

  /** Returns the definition's description of a message, or null. */
  describeMessage(data: Buffer): string | null {
    const { describeMessage } = this.#describers;
    return describeMessage ? tryDescribing(() => describeMessage(Buffer.from(data))) : null;
  }

  describeRecord(data: Buffer, file: string): string {
    const { describeRecord } = this.#describers;
    const own = describeRecord && tryDescribing(() => describeRecord(Buffer.from(data), file));
    return own ?? this.textOf([data]);
  }

  /** Returns text as it is, and summarizes binary data. */
  textOf(parts: readonly Buffer[]): string {
    const bytes = parts.reduce((sum, { length }) => sum + length, 0);
    // The limit may cut a character in two.
    const texts = parts.map((part) =>
      part.length > BYTES_MAX
        ? part.toString('utf8', 0, BYTES_MAX).replace(/\uFFFD$/, '')
        : part.toString(),
    );
    const pieces = texts.flatMap((text) => (BINARY.test(text) ? jsonIn(text) : text));
    if (!texts.some((text) => BINARY.test(text)) || pieces.some((piece) => JSON_START.test(piece)))
      return pieces.join(' ');
    const values = this.#valuesIn(texts.join(' ')).map((value) => JSON.stringify(value));
    return `${String(bytes)} bytes${values.length === 0 ? '' : ` with ${values.join(', ')}`}`;
  }

  #valuesIn(text: string): string[] {
    for (const { input } of this.history.slice(this.#eventsRead))
      for (const value of stringsIn({ ...input, kind: null })) this.#values.add(value);
    this.#eventsRead = this.history.length;
    const isIn = (value: string): boolean =>
      text.includes(value) &&
      (FRESH_VALUE.test(value) ? indexOfValue(text, value) >= 0 : value.length >= VALUE_LENGTH_MIN);
    return [...this.#values].filter(isIn).slice(-VALUES_MAX);
  }
}
