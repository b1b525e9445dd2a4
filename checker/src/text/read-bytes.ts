/** Reads files and streams, up to the maximum text size at a time. */

import { closeSync, openSync, readFileSync, readSync, statSync } from 'node:fs';
import { TEXT_MAX, tooLargeError } from './limit.ts';

/**
 * Reads a whole file. Throws a TextError if it is larger than `TEXT_MAX` bytes. File system errors
 * propagate.
 */
export function bytesOfFile(path: string): Uint8Array {
  if (statSync(path).size > TEXT_MAX) throw tooLargeError();
  return readFileSync(path);
}

/**
 * Reads a whole stream, such as standard input. Rejects with a TextError if it is larger than
 * `TEXT_MAX` bytes. Stream errors propagate.
 */
export async function bytesOfStream(stream: AsyncIterable<Uint8Array>): Promise<Uint8Array> {
  const chunks: Uint8Array[] = [];
  let length = 0;
  for await (const chunk of stream) {
    length += chunk.length;
    if (length > TEXT_MAX) throw tooLargeError();
    chunks.push(chunk);
  }
  return Buffer.concat(chunks);
}

const PART_BYTES = 1 << 20;

/**
 * Yields a UTF-8 file in parts, each of which ends before a line that starts with `{`. Throws if the
 * file has another encoding, or if such lines are more than a megabyte apart.
 */
export function* eventPartsOfFile(path: string): Generator<string> {
  const file = openSync(path, 'r');
  const buffer = Buffer.allocUnsafe(PART_BYTES);
  const decoder = new TextDecoder('utf-8', { fatal: true });
  try {
    for (let position = 0, length = PART_BYTES; length === PART_BYTES;) {
      length = readSync(file, buffer, 0, PART_BYTES, position);
      const end = length < PART_BYTES ? length : buffer.lastIndexOf('\n{') + 1;
      if (end === 0 && length > 0)
        throw new RangeError('the file does not have one event on each line');
      yield decoder.decode(buffer.subarray(0, end));
      position += end;
    }
  } finally {
    closeSync(file);
  }
}
