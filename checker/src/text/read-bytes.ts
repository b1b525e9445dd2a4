/** Reads files and streams, up to the maximum text size at a time. */

import { readFileSync, statSync } from 'node:fs';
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
