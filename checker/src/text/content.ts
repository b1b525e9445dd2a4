/**
 * Gives files, pipes and gzip data one form, which can be read in chunks any number of times and sent to
 * another process. None of it is on the JavaScript heap.
 */

import { closeSync, createReadStream, openSync, readSync, statSync } from 'node:fs';
import { Readable, pipeline } from 'node:stream';
import { createGunzip, deflateRawSync, inflateRawSync } from 'node:zlib';
import { decodeChunks } from './decode.ts';
import { corruptGzipError, isGzip, rejectBinary } from './decompress.ts';

/** Opened input. It survives structured cloning, so that another thread or process can read it. */
export interface Content {
  /** The number of bytes after decompression. */
  readonly size: number;
  /** The path of an uncompressed file, or chunks in an internal encoding. */
  readonly data: string | Uint8Array[];
}

/** Such a path names a different file in each process. */
const DESCRIPTOR_PATH = /^\/(?:dev\/(?:stdin|fd\/)|proc\/)/;

const CHUNK_BYTES = 1 << 18;
/** Later chunks are compressed one by one, because zlib cannot read a stream synchronously. */
const PLAIN_CHUNKS = 64;

function* readChunks({ data, size }: Content): Generator<Uint8Array> {
  if (typeof data !== 'string') {
    for (const [index, chunk] of data.entries())
      yield index < PLAIN_CHUNKS ? chunk : inflateRawSync(chunk);
    return;
  }
  const file = openSync(data, 'r');
  const buffer = Buffer.allocUnsafe(CHUNK_BYTES);
  try {
    // Every pass ends at the same byte, even if the file grows.
    for (
      let at = 0, length;
      (length = readSync(file, buffer, 0, Math.min(CHUNK_BYTES, size - at), at)) > 0;
      at += length
    )
      yield buffer.subarray(0, length);
  } finally {
    closeSync(file);
  }
}

export async function collect(
  stream: AsyncIterable<Uint8Array> | Iterable<Uint8Array>,
): Promise<Content> {
  const data = [] as Uint8Array[];
  const pending = [] as Uint8Array[];
  let size = 0;
  let stored = 0;
  const store = (): void => {
    const chunk = Buffer.concat(pending.splice(0));
    data.push(data.length < PLAIN_CHUNKS ? chunk : deflateRawSync(chunk, { level: 1 }));
    stored = size;
  };
  for await (const bytes of stream) {
    size += bytes.length;
    pending.push(bytes);
    if (size - stored >= CHUNK_BYTES) store();
  }
  store();
  return { size, data };
}

/** zlib stops silently at a zero byte after a gzip member, so only padding may follow. */
function rejectUnreadData(content: Content, consumed: number): void {
  let offset = 0;
  for (const chunk of readChunks(content)) {
    if (chunk.subarray(Math.max(0, consumed - offset)).some((byte) => byte !== 0))
      throw corruptGzipError(new Error(`more data follows its end at byte ${consumed}`));
    offset += chunk.length;
  }
}

async function gunzip(content: Content): Promise<Content> {
  const { data } = content;
  const input =
    typeof data === 'string' ? createReadStream(data) : Readable.from(readChunks(content));
  try {
    // The iteration receives every error of the pipeline.
    const output = pipeline(input, createGunzip(), () => undefined);
    const plain = await collect(output);
    rejectUnreadData(content, output.bytesWritten);
    return plain;
  } catch (error) {
    throw (error as NodeJS.ErrnoException).code?.startsWith('Z_') ? corruptGzipError(error) : error;
  }
}

function headOf(content: Content): Uint8Array {
  const [head = new Uint8Array()] = readChunks(content);
  return head;
}

/**
 * Opens a path or consumes a stream, of any size, and decompresses gzip data. Rejects with a TextError
 * for another binary format. File system errors propagate.
 */
export async function openContent(
  input: string | AsyncIterable<Uint8Array> | Iterable<Uint8Array>,
): Promise<Content> {
  let content: Content;
  if (typeof input === 'string') {
    const stats = statSync(input);
    content =
      stats.isFile() && stats.size > 0 && !DESCRIPTOR_PATH.test(input)
        ? { size: stats.size, data: input }
        : await collect(createReadStream(input));
  } else content = await collect(input);
  if (isGzip(headOf(content))) content = await gunzip(content);
  rejectBinary(headOf(content));
  return content;
}

/** Decodes content in chunks, as `decodeText` does in one piece. Each call starts at the beginning. */
export const textChunks = (content: Content): Iterable<string> =>
  decodeChunks(() => readChunks(content));
