// Checks that the snapshots still describe the releases, and not the current code.

import { createHash } from 'node:crypto';
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { sep } from 'node:path';
import { describe, expect, it } from 'vitest';
import { releasePath, RELEASES } from './releases.ts';

/** json-outputs.ts imports internal modules, which may move. */
const UNSEALED = ['SHA256SUMS', 'exports/json-outputs.ts'];
const CURRENT_IMPORT = /(from |import\()'(linlab|porcupine-ts|\.\.\/\.\.\/)/;
/** Two declarations of a unique symbol are never compatible, so these must be the current ones. */
const UNIQUE_SYMBOL = /^declare const (ILLEGAL|UNKNOWN|FREE|READY|DONE):/;

function filesOf(release: string): string[] {
  return readdirSync(releasePath(release, '.'), { recursive: true, encoding: 'utf8' })
    .filter((name) => statSync(releasePath(release, name)).isFile())
    .map((name) => name.replaceAll(sep, '/'))
    .sort();
}

function declarationsOf(release: string): string[] {
  const names = filesOf(release).filter((name) => name.endsWith('.d.ts'));
  return names.map((name) => releasePath(release, name));
}

const linesOf = (path: string): string[] => readFileSync(path, 'utf8').trimEnd().split('\n');
const checksumOf = (path: string): string =>
  createHash('sha256').update(readFileSync(path)).digest('hex');

describe.each(RELEASES)('the snapshot of release %s', (release) => {
  it('has no changed, added or removed file', () => {
    const sums = filesOf(release)
      .filter((name) => !UNSEALED.includes(name))
      .map((name) => `${checksumOf(releasePath(release, name))}  ${name}`);
    const remedy = 'Restore the snapshot and change the code instead. See test/released/README.md';
    expect(sums, remedy).toStrictEqual(linesOf(releasePath(release, 'SHA256SUMS')));
  });

  it('imports no current type in its declarations', () => {
    const imports = declarationsOf(release)
      .flatMap(linesOf)
      .filter((line) => CURRENT_IMPORT.test(line));
    expect(imports.filter((line) => !UNIQUE_SYMBOL.test(line))).toStrictEqual([]);
  });
});
