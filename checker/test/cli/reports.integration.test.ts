/**
 * Runs the CLI on realistic history files. Each row of an INDEX.tsv gives a file, the arguments,
 * the allowed exit codes and a pattern for the output. Third-party histories are included if they
 * are available.
 */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import { recordedDir } from '../recorded.ts';
import { runInProcess } from '../../../test/support/checker-cli.ts';

interface Row {
  readonly file: string;
  readonly args: readonly string[];
  readonly codes: readonly number[];
  readonly pattern: RegExp;
}

function readIndex(directory: string): Row[] {
  const lines = readFileSync(join(directory, 'INDEX.tsv'), 'utf8').trimEnd().split('\n').slice(1);
  return lines.map((line) => {
    const [file = '', args = '', codes = '', pattern = ''] = line.split('\t');
    return {
      file,
      args: args.split(' ').map((arg) => (arg === file ? join(directory, file) : unquote(arg))),
      codes: codes.split('|').map(Number),
      pattern: compilePattern(pattern),
    };
  });
}

function unquote(arg: string): string {
  return arg.replace(/^'(.*)'$/, '$1');
}

/**
 * Compiles a pattern, converting a leading `(?m)`, which JavaScript does not support, to the `m`
 * flag.
 */
function compilePattern(pattern: string): RegExp {
  return new RegExp(pattern.replace(/^\(\?m\)/, ''), pattern.startsWith('(?m)') ? 'm' : '');
}

async function expectRow({ args, codes, pattern }: Row): Promise<void> {
  const { code, stdout, stderr } = await runInProcess(args);
  expect(stdout + stderr).toMatch(pattern);
  expect(codes).toContain(code);
}

describe('sample history files', () => {
  const rows = readIndex(fileURLToPath(new URL('../reports', import.meta.url)));
  it.each(rows)('gives the expected output and exit code for $file', expectRow);
});

if (recordedDir === null) {
  describe('recorded reports', () => {
    it.skip('skipped: no recorded histories', () => undefined);
  });
} else {
  const rows = readIndex(join(recordedDir, 'reports'));
  describe('recorded reports', () => {
    it.each(rows)('gives the expected output and exit code for $file', expectRow);
  });
}
