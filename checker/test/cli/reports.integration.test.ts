/**
 * Histories as people bring them, with the answer that each must get: a row of a table is a file, the
 * words of the command line, the exit code and what the output says. One table is beside this test, its
 * files written for it; one is with the histories recorded elsewhere, where they are at hand.
 */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import { recordedDir } from '../recorded.ts';
import { runHere } from './run.ts';

interface Row {
  readonly file: string;
  readonly args: readonly string[];
  readonly codes: readonly number[];
  readonly words: RegExp;
}

function rowsOf(folder: string): Row[] {
  const lines = readFileSync(join(folder, 'INDEX.tsv'), 'utf8').trimEnd().split('\n').slice(1);
  return lines.map((line) => {
    const [file = '', args = '', codes = '', words = ''] = line.split('\t');
    return {
      file,
      args: args.split(' ').map((arg) => (arg === file ? join(folder, file) : unquoted(arg))),
      codes: codes.split('|').map(Number),
      words: patternOf(words),
    };
  });
}

function unquoted(arg: string): string {
  return arg.replace(/^'(.*)'$/, '$1');
}

/** JavaScript has no flags inside a pattern. */
function patternOf(words: string): RegExp {
  return new RegExp(words.replace(/^\(\?m\)/, ''), words.startsWith('(?m)') ? 'm' : '');
}

async function holds({ args, codes, words }: Row): Promise<void> {
  const { code, stdout, stderr } = await runHere(args);
  expect(stdout + stderr).toMatch(words);
  expect(codes).toContain(code);
}

describe('reports of the kinds that people bring', () => {
  const rows = rowsOf(fileURLToPath(new URL('../reports', import.meta.url)));
  it.each(rows)('$file', holds);
});

if (recordedDir === null) {
  describe('recorded reports', () => {
    it.skip('skipped: no recorded histories', () => undefined);
  });
} else {
  const rows = rowsOf(join(recordedDir, 'reports'));
  describe('recorded reports', () => {
    it.each(rows)('$file', holds);
  });
}
