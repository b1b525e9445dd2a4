/**
 * Detects binary formats by their magic bytes. Gzip is decompressed, and other formats are rejected
 * with instructions for extracting the text.
 *
 * Sources: the magic numbers of file(1), POSIX pax for tar, and jepsen.store.format for Jepsen.
 */

import { gunzipSync } from 'node:zlib';
import { TEXT_MAX, tooLargeError } from './limit.ts';
import { wholeFileError } from './text-error.ts';

/** Each entry has an offset, the magic bytes at that offset, and a description with a remedy. */
const UNSUPPORTED_FORMATS: readonly (readonly [number, string, string])[] = [
  [0, 'PK\u0003\u0004', 'a zip archive; extract it and pass the extracted file'],
  [257, 'ustar', 'a tar archive; extract it and pass the extracted file'],
  [0, '7z\u00bc\u00af\u0027\u001c', 'a 7z archive; extract it and pass the extracted file'],
  [0, '\u00fd7zXZ\u0000', 'xz-compressed data; decompress it with xz -d'],
  [0, 'BZh', 'bzip2-compressed data; decompress it with bunzip2'],
  [0, '\u0028\u00b5\u002f\u00fd', 'zstd-compressed data; decompress it with zstd -d'],
  [0, '\u0004\u0022\u004d\u0018', 'lz4-compressed data; decompress it with lz4 -d'],
  [0, 'JEPSEN', 'a binary Jepsen test file; pass the history.edn from the same directory'],
];

function hasMagicAt(bytes: Uint8Array, offset: number, magic: string): boolean {
  if (bytes.length < offset + magic.length) return false;
  return [...magic].every((character, index) => bytes[offset + index] === character.charCodeAt(0));
}

export function isGzip(bytes: Uint8Array): boolean {
  return hasMagicAt(bytes, 0, '\u001f\u008b');
}

/**
 * Decompresses gzip data and returns other input unchanged. Throws a TextError for invalid gzip
 * data or a recognized binary format.
 */
export function decompressIfGzip(bytes: Uint8Array): Uint8Array {
  const content = isGzip(bytes) ? gunzip(bytes) : bytes;
  rejectBinary(content);
  return content;
}

/** Throws a TextError if the start of decompressed content shows a binary format. */
export function rejectBinary(content: Uint8Array): void {
  const [, , description] =
    UNSUPPORTED_FORMATS.find(([offset, magic]) => hasMagicAt(content, offset, magic)) ?? [];
  if (description !== undefined) throw wholeFileError(`expected text, but found ${description}`);
  if (isGzip(content))
    throw wholeFileError('the input is gzip-compressed twice; decompress it with gunzip');
}

export const corruptGzipError = (error: unknown): Error =>
  wholeFileError(`the gzip data is truncated or corrupt: ${(error as Error).message}`);

function gunzip(bytes: Uint8Array): Uint8Array {
  try {
    return gunzipSync(bytes, { maxOutputLength: TEXT_MAX });
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === 'ERR_BUFFER_TOO_LARGE') throw tooLargeError('after decompression, ');
    throw corruptGzipError(error);
  }
}
