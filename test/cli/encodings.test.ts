// Tests reading scenario files that are compressed or not encoded in UTF-8.

import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { afterAll, describe, expect, it } from 'vitest';
import { createCliHarness } from './cli-harness.ts';

const cli = createCliHarness();
afterAll(cli.clear);

const SCENARIO = readFileSync(
  join(import.meta.dirname, '../../scenarios/mutants/local-reads.json'),
  'utf8',
);

function save(name: string, bytes: Uint8Array): string {
  writeFileSync(join(cli.folder, name), bytes);
  return name;
}

describe('scenario file encodings', () => {
  const utf16 = Buffer.from(`\ufeff${SCENARIO}`, 'utf16le');
  it.each([
    ['utf16.json', utf16],
    ['utf16-big.json', Buffer.from(utf16).swap16()],
    ['packed.json', gzipSync(SCENARIO)],
  ])('decodes and replays %s', { tags: 'slow' }, async (name, bytes) => {
    const { code, stdout } = await cli.run('replay', save(name, bytes));
    expect(stdout).toContain('stale-read');
    expect(code).toBe(1);
  });

  it('rejects a Latin-1 file and reports the position of the invalid byte', async () => {
    const text = SCENARIO.replace('"about": "', '"about": "Für ');
    const line = text.slice(0, text.indexOf('Für')).split('\n').length;
    const result = await cli.run('replay', save('old.json', Buffer.from(text, 'latin1')));
    expect(result.code).toBe(254);
    expect(result.stderr).toContain(`old.json:${String(line)}:`);
    expect(result.stderr).toContain('not valid UTF-8');
  });
});
