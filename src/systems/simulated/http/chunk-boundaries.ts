// A real HTTP server parses in native code, and runs the pending ticks after each chunk of a body. A
// request's stream relies on that: it is discarded after an early response unless it has begun to flow.
// A simulated socket runs the ticks between its reads, so each read has to end with a chunk.

const CR = 0x0d;
const LF = 0x0a;

/** The longest size of a chunk that is worth looking for, with the character after it. */
const SIZE_BYTES_MAX = 9;

const isHexDigit = (byte = 0): boolean =>
  (byte >= 0x30 && byte <= 0x39) || ((byte | 0x20) >= 0x61 && (byte | 0x20) <= 0x66);

/** The line with a chunk's size ends after its digits, or continues with an extension. */
function startsWithSize(bytes: Buffer, start: number): boolean {
  let at = start;
  while (at < start + SIZE_BYTES_MAX && isHexDigit(bytes[at])) at++;
  return at > start && (bytes[at] === CR || bytes[at] === ';'.charCodeAt(0));
}

/**
 * Returns the length up to the next chunk of a body, or all of it. Other data that looks like a boundary is
 * split too, as TCP may do anywhere.
 */
export function lengthToNextChunk(bytes: Buffer): number {
  for (let at = bytes.indexOf(CR, 1); at >= 0; at = bytes.indexOf(CR, at + 1))
    if (bytes[at + 1] === LF && startsWithSize(bytes, at + 2)) return at;
  return bytes.length;
}
