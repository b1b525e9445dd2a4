/** Tests decoding text in various encodings, and the errors for input that is not text. */

import { gzipSync } from 'node:zlib';
import { Readable } from 'node:stream';
import { describe, expect, it } from 'vitest';
import { bytesOfStream } from '../../src/text/read-bytes.ts';
import { TextError } from '../../src/text/text-error.ts';
import { decodeText } from '../../src/text/decode.ts';

const TEXT = '{:process 0, :value "Grüße, 你好 \u{1f600}"}\r\n';

const utf16 = (text: string): Buffer => Buffer.from(text, 'utf16le');
const bytes = (...values: number[]): Buffer => Buffer.from(values);
const latin1 = (text: string): Buffer => Buffer.from(text, 'latin1');

function decodeError(content: Uint8Array): TextError {
  try {
    decodeText(content);
  } catch (error) {
    if (error instanceof TextError) return error;
    throw error;
  }
  throw new Error('expected a TextError');
}

describe('text decoding', () => {
  it.each([
    ['UTF-8', Buffer.from(TEXT)],
    ['UTF-8 with a BOM', Buffer.from(`\ufeff${TEXT}`)],
    ['UTF-16, little-endian, with a BOM', utf16(`\ufeff${TEXT}`)],
    ['UTF-16, big-endian, with a BOM', utf16(`\ufeff${TEXT}`).swap16()],
    ['gzipped UTF-8', gzipSync(TEXT)],
    [
      'two concatenated gzip members',
      Buffer.concat([gzipSync(TEXT.slice(0, 9)), gzipSync(TEXT.slice(9))]),
    ],
    ['gzipped UTF-16', gzipSync(utf16(`\ufeff${TEXT}`))],
  ])('decodes %s', (_, content) => {
    expect(decodeText(content)).toBe(TEXT);
  });

  it('decodes empty and very short input', () => {
    expect(decodeText(bytes())).toBe('');
    expect(decodeText(utf16('\ufeff[]'))).toBe('[]');
  });

  it('accepts a literal U+FFFD replacement character', () => {
    expect(decodeText(Buffer.from('a\ufffdb'))).toBe('a\ufffdb');
  });

  it('rejects Latin-1 text at the first byte that is invalid UTF-8', () => {
    const content = Buffer.concat([Buffer.from('ä\n\ufffd "'), latin1('é"\nü')]);
    expect(decodeError(content)).toMatchObject({ line: 2, column: 4 });
    expect(decodeError(content).message).toContain('not valid UTF-8. The file may be in Latin-1');
  });

  it('locates invalid bytes far into a file, in either encoding', () => {
    const valid = `${'€\n'.repeat(20_000)}ab`;
    const position = { line: 20_001, column: 3 };
    expect(decodeError(Buffer.concat([Buffer.from(valid), latin1('é\n')]))).toMatchObject(position);
    expect(decodeError(utf16(`\ufeff${valid}\ud800c\n`))).toMatchObject(position);
  });

  it('reports the position of a truncated multi-byte character', () => {
    expect(decodeError(Buffer.from('aä').subarray(0, 2))).toMatchObject({ line: 1, column: 2 });
  });
});

describe('binary input', () => {
  const tar = Buffer.alloc(512);
  tar.write('ustar', 257);
  it.each([
    ['a zip archive', latin1('PK\u0003\u0004....')],
    ['a tar archive', tar],
    ['a tar archive', gzipSync(tar)],
    ['xz -d', latin1('\u00fd7zXZ\u0000...')],
    ['bunzip2', latin1('BZh91AY&SY')],
    ['zstd -d', bytes(0x28, 0xb5, 0x2f, 0xfd, 1)],
    ['history.edn', latin1('JEPSEN\u0000\u0000')],
    ['compressed twice', gzipSync(gzipSync(TEXT))],
    ['truncated or corrupt', gzipSync(TEXT).subarray(0, 20)],
    ['UTF-32', bytes(0xff, 0xfe, 0, 0, 0x5b, 0, 0, 0)],
    ['UTF-32', bytes(0, 0, 0, 0x5b, 0, 0, 0, 0x5d)],
    ['NUL bytes', bytes(0x5b, 0, 0, 0, 0x5d, 0, 0, 0)],
    ['not valid UTF-16LE', utf16('\ufeff[]').subarray(0, 5)],
    ['UTF-16 without a byte order mark', utf16(TEXT)],
    ['UTF-16 without a byte order mark', utf16(TEXT).swap16()],
  ])('rejects undecodable input with a message that contains "%s"', (message, content) => {
    expect(decodeError(content).message).toContain(message);
  });
});

it('decodes a stream with a character split across chunks', async () => {
  const chunks = [Buffer.from('Gr\u00fc').subarray(0, 3), Buffer.from('\u00fc').subarray(1)];
  expect(decodeText(await bytesOfStream(Readable.from(chunks)))).toBe('Gr\u00fc');
});
