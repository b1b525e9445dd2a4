/**
 * Texts that no string holds: refused before they are read, unpacked or collected whole.
 */

import { closeSync, ftruncateSync, mkdtempSync, openSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { expect, it } from 'vitest';
import { bytesOfFile, bytesOfStream, TEXT_MAX, textOf } from '../../src/text/index.ts';

const PIECE = Buffer.alloc(1 << 26, ' ');
/** More pieces than a text has room for. */
const TOO_MANY = Math.floor(TEXT_MAX / PIECE.length) + 1;
const TOO_LARGE = 'larger than 512 MB, the most that is read; give a part of it';

it('a file is refused by its size', () => {
  const folder = mkdtempSync(join(tmpdir(), 'porcupine-text-'));
  const path = join(folder, 'history.edn');
  // It has a size and takes no room.
  const file = openSync(path, 'w');
  ftruncateSync(file, TEXT_MAX + 1);
  closeSync(file);
  expect(() => bytesOfFile(path)).toThrow(TOO_LARGE);
  rmSync(folder, { recursive: true });
});

it('a stream is refused at the piece that is too much', async () => {
  let given = 0;

  async function* endless(): AsyncGenerator<Uint8Array> {
    for (;;) {
      given++;
      yield PIECE;
    }
  }
  await expect(bytesOfStream(endless())).rejects.toThrow(TOO_LARGE);
  expect(given).toBe(TOO_MANY);
});

it('a small packed file is refused for what it unpacks to', () => {
  const packed = Buffer.concat(Array.from({ length: TOO_MANY }, () => gzipSync(PIECE)));
  expect(packed.length).toBeLessThan(TEXT_MAX / 500);
  expect(() => textOf(packed)).toThrow(`unpacked, it is ${TOO_LARGE}`);
});
