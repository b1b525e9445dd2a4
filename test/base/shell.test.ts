// @module-tag sampled

import { execFileSync } from 'node:child_process';
import fc from 'fast-check';
import { expect, it } from 'vitest';
import { shellQuote, shellSplit } from '../../src/base/shell.ts';
import { splitCommand } from '../../src/platform/windows-command.ts';
import { missing } from '../support/prerequisites.ts';

const TRICKY_ARGUMENTS = [
  '',
  'a b',
  "o'neil",
  "''",
  '\\',
  "\\'",
  '$HOME',
  '*',
  'two\nlines',
  "a'b c'd",
];

it('shellSplit and splitCommand reverse shellQuote for any arguments', () => {
  fc.assert(
    fc.property(fc.array(fc.oneof(fc.constantFrom(...TRICKY_ARGUMENTS), fc.string())), (args) => {
      expect(shellSplit(args.map(shellQuote).join(' '))).toEqual(args);
      expect(splitCommand(args.map(shellQuote).join(' '))).toEqual(args);
    }),
  );
});

it.skipIf(missing('shell'))(
  'a real shell parses the output of shellQuote into the original arguments',
  () => {
    const line = TRICKY_ARGUMENTS.map(shellQuote).join(' ');
    const output = execFileSync('/bin/sh', [
      '-c',
      `for word in ${line}; do printf '%s\\0' "$word"; done`,
    ]);
    expect(output.toString().split('\0').slice(0, -1)).toEqual(TRICKY_ARGUMENTS);
  },
);

it('splitCommand keeps the backslashes of Windows paths', () => {
  expect(splitCommand(String.raw`bin\db --dir="C:\a b\\c" 'C:\d'/log`)).toEqual([
    'bin\\db',
    '--dir=C:\\a b\\c',
    'C:\\d/log',
  ]);
});

it.each(['a && b', 'a > log', 'a "$HOME"', 'a\nb', 'a *.js'])('splitCommand refuses %j', (line) => {
  expect(() => splitCommand(line)).toThrow('Windows has no POSIX shell');
});
