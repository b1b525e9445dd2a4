// Tests that the CLI escapes terminal and CI commands that appear in its arguments and input.

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import type { Io } from '../../src/cli/io.ts';
import { main } from '../../src/cli/main.ts';
import {
  HOSTILE_TEXT,
  HOSTILE_LINE,
  findControlSequences,
  READABLE,
} from '../../../test/support/hostile-text.ts';

const directory = mkdtempSync(join(tmpdir(), 'porcupine-ts-escaping-'));
afterAll(() => rmSync(directory, { recursive: true }));

const FILE = join(directory, `${HOSTILE_LINE}.edn`);
const key = JSON.stringify(HOSTILE_TEXT);
writeFileSync(
  FILE,
  `{:process 0, :type :invoke, :f :get, :key ${key}, :value nil}
{:process 0, :type :ok, :f :get, :key ${key}, :value ${key}}\n`,
);

async function captureOutput(isTTY: boolean, ...argv: string[]): Promise<string> {
  const chunks: string[] = [];
  const stream = { isTTY, write: (text: string) => chunks.push(text) };
  const io: Io = {
    stdout: stream,
    stderr: { ...stream, isTTY: false },
    env: { NO_COLOR: '1' },
    readStdin: () => [new TextEncoder().encode(HOSTILE_TEXT)],
    onInterrupt: () => () => undefined,
  };
  await main(argv, io);
  return chunks.join('');
}

it.each([
  [HOSTILE_TEXT],
  ['check', `--${HOSTILE_TEXT}`],
  ['check', HOSTILE_TEXT],
  ['convert', '-', '--to', 'linlab'],
  ...['model', 'format', 'nil', 'max-states'].map((flag) => {
    return ['check', FILE, `--${flag}`, HOSTILE_TEXT];
  }),
  ['check', FILE, '--model', 'kv', '--json'],
  ['check', FILE, '--html', join(directory, 'none', HOSTILE_LINE)],
  ['convert', FILE, '--to', HOSTILE_TEXT],
  ['convert', FILE, '--to', 'jepsen-edn', '--model', 'kv'],
])('escapes control sequences from the arguments (case %#)', async (...argv) => {
  expect(findControlSequences(await captureOutput(true, ...argv))).toEqual([]);
});

it('preserves non-ASCII letters when it prints a key', async () => {
  const text = await captureOutput(true, 'check', FILE, FILE, '--model', 'kv');
  expect(text).toContain(READABLE);
  expect(findControlSequences(text)).toEqual([]);
});
