// @module-tag conformance

import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join, posix, win32 } from 'node:path';
import * as fc from 'fast-check';
import { expect, it, onTestFinished } from 'vitest';
import { race } from '../../src/race/index.ts';
import { createFrameMatcher, nameWithin, parseFrame } from '../../src/race/engine/platform.ts';
import { failureFilePath } from '../../src/race/outcome/saved-failures.ts';
import { createStore } from './store.ts';

it.each([
  'C:\\Program Files (x86)\\é\\a.js',
  'C:/my app/a.ts',
  '\\\\server\\share\\a.js',
  'file:///C:/my%20app/%C3%A9/a.js',
  '/my app (2)/é/a.js',
])('finds %s in a stack frame', (file) => {
  expect(parseFrame(`    at book (${file}:4:9)`)).toEqual([file, '4']);
  expect(parseFrame(`    at async ${file}:4:9`)).toEqual([file, '4']);
});

it('recognizes a directory in frames with URLs and with Windows paths', () => {
  const matches = createFrameMatcher(new URL('file:///C:/C%23%20%C3%A9/race/'));
  const files = ['file:///c:/C%23%20%C3%A9/race/a.js', 'c:\\C# é\\race\\a.js', 'C:\\C# é\\a.js'];
  expect(files.map(matches)).toEqual([true, true, false]);
});

it('gives a file the same name within its directory on every platform', () => {
  const files = ['c:\\data\\a\\b', '\\\\?\\C:\\data\\a\\b', 'C:\\data', 'C:\\data2', 'D:\\data\\a'];
  expect(files.map((file) => nameWithin('C:\\data', file, win32))).toEqual([
    'a/b',
    'a/b',
    '.',
    null,
    null,
  ]);
  expect(nameWithin('/data', '/data/..a/b', posix)).toBe('..a/b');
});

it('does not name a failure file after a Windows device', () => {
  expect(basename(failureFilePath('missing', 'AUX'))).toBe('aux-.json');
});

it('saves the failure of a test with a long name in a non-Latin script', async () => {
  const keep = mkdtempSync(join(tmpdir(), 'race é '));
  onTestFinished(() => rmSync(keep, { recursive: true }));
  const result = race({
    name: '在庫'.repeat(60),
    keep,
    seed: 1,
    runs: 1000,
    object: (slow) => slow(createStore()),
    calls: { incr: [fc.constant('n')] },
    invariant: (_, calls) => calls.length === 0,
  });
  await expect(result).rejects.toThrow('invariant does not hold');
  expect(readdirSync(keep)).toHaveLength(1);
});

it('refuses Bun by name', async () => {
  process.versions['bun'] = '1.5.0';
  onTestFinished(() => void delete process.versions['bun']);
  await expect(race({ object: () => ({ op: () => 1 }), calls: { op: [] } })).rejects.toThrow(
    'Bun is not supported',
  );
});
