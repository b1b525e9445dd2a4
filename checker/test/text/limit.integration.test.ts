/**
 * Tests that input above the maximum string length is rejected before it is fully read or
 * decompressed.
 */

import { closeSync, ftruncateSync, mkdtempSync, openSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { expect, it } from 'vitest';
import { bytesOfFile, bytesOfStream } from '../../src/text/read-bytes.ts';
import { TEXT_MAX } from '../../src/text/limit.ts';
import { decodeText } from '../../src/text/decode.ts';

const CHUNK = Buffer.alloc(1 << 26, ' ');
/** The smallest number of chunks that exceeds the limit. */
const TOO_MANY = Math.floor(TEXT_MAX / CHUNK.length) + 1;
const TOO_LARGE = 'larger than the limit of 512 MB; split it into smaller files';

it('rejects an oversized file based on its size', () => {
  const directory = mkdtempSync(join(tmpdir(), 'porcupine-text-'));
  const path = join(directory, 'history.edn');
  // A sparse file has the required size without using disk space.
  const file = openSync(path, 'w');
  ftruncateSync(file, TEXT_MAX + 1);
  closeSync(file);
  expect(() => bytesOfFile(path)).toThrow(TOO_LARGE);
  rmSync(directory, { recursive: true });
});

it('stops reading a stream at the first chunk that exceeds the limit', async () => {
  let chunksRead = 0;

  async function* endless(): AsyncGenerator<Uint8Array> {
    for (;;) {
      chunksRead++;
      yield CHUNK;
    }
  }
  await expect(bytesOfStream(endless())).rejects.toThrow(TOO_LARGE);
  expect(chunksRead).toBe(TOO_MANY);
});

it('rejects a small gzip file whose content exceeds the limit', { tags: 'search' }, () => {
  const compressed = Buffer.concat(Array<Buffer>(TOO_MANY).fill(gzipSync(CHUNK)));
  expect(compressed.length).toBeLessThan(TEXT_MAX / 500);
  expect(() => decodeText(compressed)).toThrow(`after decompression, the input is ${TOO_LARGE}`);
});
