/**
 * Detects the encoding of a file and decodes it. Invalid bytes are rejected instead of replaced, so
 * that distinct values never become equal.
 *
 * Sources: WHATWG Encoding, and RFC 4627, section 3, for UTF-16 without a byte-order mark.
 */

import { isAscii, isUtf8 } from 'node:buffer';
import { TEXT_MAX, tooLargeError } from './limit.ts';
import { decompressIfGzip } from './decompress.ts';
import { wholeFileError, TextError } from './text-error.ts';

/** The number of leading bytes examined to detect the encoding. */
const DETECTION_BYTES = 4096;

/**
 * Decodes UTF-8 or UTF-16, with or without a byte-order mark. Gzip data is decompressed first.
 * Throws a TextError for any other input, or if the text exceeds `TEXT_MAX` bytes.
 *
 * @example
 * ```ts
 * const text = decodeText(bytesOfFile('history.edn.gz'));
 * ```
 */
export function decodeText(bytes: Uint8Array): string {
  const content = decompressIfGzip(bytes);
  if (content.length > TEXT_MAX) throw tooLargeError();
  const encoding = detectEncoding(content);
  try {
    return new TextDecoder(encoding, { fatal: true }).decode(content);
  } catch {
    throw encoding === 'utf-8' ? invalidUtf8Error(content) : invalidUtf16Error(encoding);
  }
}

/** Decodes consecutive chunks, which may end inside a character. Throws a TextError for invalid bytes. */
export function* decodeChunks(chunks: Iterable<Uint8Array>): Generator<string> {
  let decoder: InstanceType<typeof TextDecoder> | undefined;
  let line = 1;
  let column = 1;
  let tail = '';
  const decode = (chunk: Uint8Array, stream: boolean): string => {
    // A streaming decoder is slow. After an ASCII byte, it holds no part of a UTF-8 character.
    if (decoder?.encoding === 'utf-8' && tail.charCodeAt(tail.length - 1) < 0x80 && isAscii(chunk))
      return Buffer.from(chunk.buffer, chunk.byteOffset, chunk.length).toString('latin1');
    decoder ??= new TextDecoder(detectEncoding(chunk), { fatal: true });
    try {
      return decoder.decode(chunk, { stream });
    } catch {
      if (decoder.encoding !== 'utf-8') throw invalidUtf16Error(decoder.encoding);
      const [unfinished = ''] = /(?:[\xc0-\xff]|[\xe0-\xff].|[\xf0-\xff]..)$/.exec(tail) ?? [];
      throw invalidUtf8Error(
        Buffer.concat([Buffer.from(unfinished, 'latin1'), chunk]),
        line,
        column,
      );
    }
  };
  for (const chunk of chunks) {
    const text = decode(chunk, true);
    for (let end = text.indexOf('\n'); end >= 0; end = text.indexOf('\n', end + 1)) line++;
    column = text.length + (text.includes('\n') ? -text.lastIndexOf('\n') : column);
    tail = (tail + String.fromCharCode(...chunk.subarray(-3))).slice(-3);
    yield text;
  }
  yield decode(new Uint8Array(), false);
}

const invalidUtf16Error = (encoding: string): TextError =>
  wholeFileError(
    `the input looks like ${encoding.toUpperCase()} but contains invalid bytes; save it as UTF-8`,
  );

type Encoding = 'utf-8' | 'utf-16le' | 'utf-16be';

function detectEncoding(bytes: Uint8Array): Encoding {
  const [first, second, third, fourth] = bytes;
  const isUtf32 = first === 0xff && second === 0xfe && third === 0 && fourth === 0;
  if (isUtf32 || (first === 0 && second === 0)) {
    throw wholeFileError('the input is binary or UTF-32; save it as UTF-8 text');
  }
  if (first === 0xff && second === 0xfe) return 'utf-16le';
  if (first === 0xfe && second === 0xff) return 'utf-16be';
  return detectEncodingFromZeros(bytes.subarray(0, DETECTION_BYTES));
}

/**
 * Infers the encoding from the positions of zero bytes. In UTF-16, each ASCII character has a zero
 * high byte, and few characters have a zero low byte. UTF-8 text has no zero bytes.
 */
function detectEncodingFromZeros(head: Uint8Array): Encoding {
  if (!head.includes(0)) return 'utf-8';
  const zeros = [0, 0];
  head.forEach((byte, index) => {
    if (byte === 0) zeros[index % 2] = (zeros[index % 2] ?? 0) + 1;
  });
  const [even = 0, odd = 0] = zeros;
  const fewer = Math.min(even, odd);
  const more = Math.max(even, odd);
  if (fewer * 8 > more || more * 8 < head.length) {
    throw wholeFileError('expected text, but the input contains NUL bytes');
  }
  return odd > even ? 'utf-16le' : 'utf-16be';
}

/**
 * Creates an error that points to the first invalid UTF-8 byte. The search goes line by line,
 * because TextDecoder does not report a position.
 */
function invalidUtf8Error(bytes: Uint8Array, firstLine = 1, firstColumn = 1): TextError {
  let line = firstLine;
  let from = 0;
  for (let end = lineEnd(bytes, from); end < bytes.length; end = lineEnd(bytes, from)) {
    if (!isUtf8(bytes.subarray(from, end))) break;
    line++;
    from = end + 1;
  }
  const { column, byte } = findInvalidByte(bytes.subarray(from, lineEnd(bytes, from)));
  const hex = `0x${byte.toString(16).padStart(2, '0')}`;
  const remedy = 'Save it as UTF-8, or convert it with: iconv -f WINDOWS-1252 -t UTF-8';
  const problem = `the byte ${hex} is not valid UTF-8. The file may be in Latin-1 or Windows-1252.`;
  return new TextError(`${problem} ${remedy}`, {
    line,
    column: from === 0 ? firstColumn + column - 1 : column,
  });
}

function lineEnd(bytes: Uint8Array, from: number): number {
  const end = bytes.indexOf(10, from);
  return end < 0 ? bytes.length : end;
}

/**
 * Locates the first invalid byte by decoding leniently and finding a replacement character (U+FFFD)
 * that is not in the original bytes.
 */
function findInvalidByte(line: Uint8Array): { readonly column: number; readonly byte: number } {
  const text = new TextDecoder('utf-8', { ignoreBOM: true }).decode(line);
  const encoder = new TextEncoder();
  let offset = 0;
  let from = 0;
  for (let index = text.indexOf('\ufffd'); index >= 0; index = text.indexOf('\ufffd', from)) {
    offset += encoder.encode(text.slice(from, index)).length;
    const isInOriginal =
      line[offset] === 0xef && line[offset + 1] === 0xbf && line[offset + 2] === 0xbd;
    if (!isInOriginal) return { column: index + 1, byte: line[offset] ?? 0 };
    offset += 3;
    from = index + 1;
  }
  return { column: text.length + 1, byte: line.at(-1) ?? 0 };
}
