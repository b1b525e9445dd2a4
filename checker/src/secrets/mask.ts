/** Replaces the secrets in a text for people by `***`. Nothing may be decided from the result. */

import { types } from 'node:util';
import type { Secret } from './known.ts';
import { base64FormsOf, ENCODINGS, knownSecrets } from './known.ts';
import type { Span } from './recognize.ts';
import { findInContext, isDistinctive, isMixed, MASK } from './recognize.ts';
import { escapePattern, mapStrings } from './strings.ts';

/** The shortest piece of a secret that is masked beside an ellipsis. */
const CUT_LENGTH_MIN = 4;
/** A shorter secret must be a whole word, and a shorter piece must be beside an ellipsis. */
const PIECE_LENGTH_MIN = 10;
const CREDENTIAL_CONTEXT = '(?:[Pp]ass(?:word)?|PASSWORD|AUTH|identified by|IDENTIFIED BY)\\W{1,4}';

function formsOf(value: string): string[] {
  const base64 = base64FormsOf(value).filter(isDistinctive);
  const base64Url = base64.map((form) => form.replaceAll('+', '-').replaceAll('/', '_'));
  return [...Object.values(ENCODINGS).map((encode) => encode(value)), ...base64, ...base64Url];
}

/** Packs `CUT_LENGTH_MIN` characters into a small integer. */
const hashAt = (text: string, at: number): number =>
  ((text.charCodeAt(at) & 127) << 21) |
  ((text.charCodeAt(at + 1) & 127) << 14) |
  ((text.charCodeAt(at + 2) & 127) << 7) |
  (text.charCodeAt(at + 3) & 127);

/** Decides about a longest common piece of `text` and `form`, which starts at `offset` in `form`. */
function isTelling(text: string, [start, end]: Span, form: string, offset: number): boolean {
  const piece = text.slice(start, end);
  const before = text.slice(Math.max(0, start - 3), start);
  const after = text.slice(end, end + 3);
  if (piece === form)
    return form.length >= PIECE_LENGTH_MIN || !(/\w$/.test(before) || /^\w/.test(after));
  if (piece.length >= PIECE_LENGTH_MIN && isMixed(piece)) return true;
  // The name of a damage has `*` in place of a part with digits.
  const endsAtCut = offset + piece.length === form.length || /^(?:…|\.{3}|\*(?!\*))/.test(after);
  return endsAtCut && (offset === 0 || /(?:…|\.{3})$/.test(before));
}

/** Finds known secrets and their pieces in one pass, however many secrets there are. */
class KnownValues {
  readonly #places = new Map<number, (readonly [form: string, offset: number])[]>();
  /** Masking every occurrence of an ordinary word, such as "test", would reveal that it is the password. */
  readonly #ordinaryWords: RegExp | null;

  constructor(secrets: readonly Secret[]) {
    const values = secrets.map(({ value }) => value);
    for (const form of new Set(values.filter(isDistinctive).flatMap(formsOf)))
      for (let offset = 0; offset + CUT_LENGTH_MIN <= form.length; offset++) {
        const places = this.#places.get(hashAt(form, offset)) ?? [];
        places.push([form, offset]);
        this.#places.set(hashAt(form, offset), places);
      }
    const words = values.filter((value) => !isDistinctive(value)).map(escapePattern);
    this.#ordinaryWords =
      words.length === 0
        ? null
        : new RegExp(`${CREDENTIAL_CONTEXT}(${words.join('|')})(?![\\w-])`, 'g');
  }

  findPieces(text: string): Span[] {
    const spans: Span[] = [];
    if (this.#places.size === 0) return spans;
    for (let start = 0; start + CUT_LENGTH_MIN <= text.length; start++) {
      const places = this.#places.get(hashAt(text, start));
      if (places === undefined) continue;
      for (const [form, offset] of places) {
        if (offset > 0 && text[start - 1] === form[offset - 1]) continue;
        let length = 0;
        while (offset + length < form.length && text[start + length] === form[offset + length])
          length++;
        const span = [start, start + length] as const;
        if (length >= CUT_LENGTH_MIN && isTelling(text, span, form, offset)) spans.push(span);
      }
    }
    return spans;
  }

  /** Also finds the values that their context marks as secrets. */
  findAll(text: string): Span[] {
    return [...this.findPieces(text), ...this.#findOrdinaryWords(text), ...findInContext(text)];
  }

  #findOrdinaryWords(text: string): Span[] {
    if (this.#ordinaryWords === null) return [];
    return [...text.matchAll(this.#ordinaryWords)].map(({ 0: match, 1: word = '', index }) => [
      index + match.length - word.length,
      index + match.length,
    ]);
  }
}

const indexes = new WeakMap<readonly Secret[], KnownValues>();

function knownValues(): KnownValues {
  const secrets = knownSecrets();
  const values = indexes.get(secrets) ?? new KnownValues(secrets);
  indexes.set(secrets, values);
  return values;
}

function replaceSpans(text: string, spans: Span[]): string {
  let result = '';
  let position = 0;
  for (const [start, end] of spans.sort(([left], [right]) => left - right)) {
    if (start > position || result === '') result += text.slice(position, start) + MASK;
    position = Math.max(position, end);
  }
  return result + text.slice(position);
}

/** Returns `maskSecrets` for the secrets that are known now, which is faster for many texts. */
export function createMasker(): (text: string) => string {
  const known = knownValues();
  return (text) => (text.length < CUT_LENGTH_MIN ? text : replaceSpans(text, known.findAll(text)));
}

/** Masks the known secrets, and the values that their context marks as secrets. */
export const maskSecrets = (text: string): string => createMasker()(text);

/** Masks only the known secrets, so that the result is the same for any other text. */
export const maskKnownSecrets = (text: string): string =>
  replaceSpans(text, knownValues().findPieces(text));

/** Overwrites the secrets in a UTF-8 file with asterisks. All other bytes keep their offsets. */
export function overwriteSecrets(file: Uint8Array): void {
  const bytes = Buffer.from(file.buffer, file.byteOffset, file.byteLength);
  const text = bytes.toString();
  const spans = knownValues().findAll(text);
  let position = 0;
  let offset = 0;
  for (const [start, end] of spans.sort(([left], [right]) => left - right)) {
    offset += Buffer.byteLength(text.slice(position, start));
    position = start;
    bytes.fill('*', offset, offset + Buffer.byteLength(text.slice(start, end)));
  }
  // A data file may have no separators, so a short secret also counts inside a word.
  const values = knownSecrets().map(({ value }) => value);
  for (const form of new Set(values.filter(isDistinctive).flatMap(formsOf)))
    for (let at = bytes.indexOf(form); at >= 0; at = bytes.indexOf(form, at + 1))
      bytes.fill('*', at, at + Buffer.byteLength(form));
}

/** Masks an error in place, with the properties and causes that a test runner prints, and returns it. */
export function maskError(error: unknown, seen: Set<unknown> = new Set()): unknown {
  const mask = createMasker();
  if (!(error instanceof Error || types.isNativeError(error))) return mapStrings(error, mask);
  if (seen.has(error)) return error;
  seen.add(error);
  for (const key of Object.getOwnPropertyNames(error)) {
    const value: unknown = Reflect.get(error, key);
    if (key === 'errors' && Array.isArray(value)) for (const each of value) maskError(each, seen);
    const masked = maskError(value, seen);
    if (masked !== value) Reflect.set(error, key, masked);
  }
  return error;
}
