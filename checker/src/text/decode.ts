/**
 * Decodes UTF-8, or UTF-16 with a byte order mark. Invalid bytes are rejected instead of replaced, so
 * that distinct values never become equal.
 */

import { TEXT_MAX, tooLargeError } from './limit.ts';
import { decompressIfGzip } from './decompress.ts';
import { wholeFileError, TextError } from './text-error.ts';

/** Decoding this many bytes one by one, to locate an error, takes a few milliseconds. */
const PIECE_BYTES = 1 << 14;

/**
 * Decodes a whole file. Gzip data is decompressed first. Throws a TextError for invalid bytes, or if
 * the text exceeds `TEXT_MAX` bytes.
 */
export function decodeText(bytes: Uint8Array): string {
  const content = decompressIfGzip(bytes);
  if (content.length > TEXT_MAX) throw tooLargeError();
  const decoder = decoderFor(content);
  try {
    return decoder.decode(content);
  } catch {
    throw locateInvalidBytes([content], decoder.encoding);
  }
}

/**
 * Decodes consecutive chunks, which may end inside a character. Throws a TextError for invalid bytes,
 * and calls `open` again to locate them.
 */
export function* decodeChunks(open: () => Iterable<Uint8Array>): Generator<string> {
  let decoder: InstanceType<typeof TextDecoder> | undefined;
  try {
    for (const chunk of open()) {
      decoder ??= decoderFor(chunk);
      yield decoder.decode(chunk, { stream: true });
    }
    yield decoder?.decode() ?? '';
  } catch (error) {
    throw decoder && isInvalidData(error) ? locateInvalidBytes(open(), decoder.encoding) : error;
  }
}

const isInvalidData = (error: unknown): boolean =>
  (error as NodeJS.ErrnoException).code === 'ERR_ENCODING_INVALID_ENCODED_DATA';

function decoderFor(head: Uint8Array): InstanceType<typeof TextDecoder> {
  const mark = Buffer.from(head.subarray(0, 2)).toString('hex');
  const encoding = { fffe: 'utf-16le', feff: 'utf-16be' }[mark] ?? 'utf-8';
  if (new TextDecoder(encoding).decode(head.subarray(0, 4096)).includes('\0')) {
    throw wholeFileError(
      'the input contains NUL bytes, so it is binary, UTF-32, or UTF-16 without a byte order mark. Save it as UTF-8',
    );
  }
  return new TextDecoder(encoding, { fatal: true });
}

function* split(chunks: Iterable<Uint8Array>, length: number): Generator<Uint8Array> {
  for (const chunk of chunks)
    for (let at = 0; at < chunk.length; at += length) yield chunk.subarray(at, at + length);
}

/** TextDecoder reports no position, so a second decoder follows one piece behind and repeats the last. */
function locateInvalidBytes(chunks: Iterable<Uint8Array>, encoding: string): TextError {
  const ahead = new TextDecoder(encoding, { fatal: true });
  const behind = new TextDecoder(encoding, { fatal: true });
  const position = { line: 1, column: 1 };
  const advance = (bytes: Uint8Array): void => {
    const lines = behind.decode(bytes, { stream: true }).split('\n');
    position.line += lines.length - 1;
    position.column = (lines.length > 1 ? 1 : position.column) + (lines.at(-1)?.length ?? 0);
  };
  const accepts = (decode: () => unknown): boolean => {
    try {
      decode();
      return true;
    } catch {
      return false;
    }
  };
  for (const piece of split(chunks, PIECE_BYTES)) {
    if (accepts(() => ahead.decode(piece, { stream: true }))) advance(piece);
    else if (![...split([piece], 1)].every((byte) => accepts(() => advance(byte)))) break;
  }
  const remedy =
    encoding === 'utf-8'
      ? 'The file may be in Latin-1 or Windows-1252. Save it as UTF-8, or convert it with: iconv -f WINDOWS-1252 -t UTF-8'
      : 'Save the file again as UTF-8';
  return new TextError(`the text is not valid ${encoding.toUpperCase()}. ${remedy}`, position);
}
