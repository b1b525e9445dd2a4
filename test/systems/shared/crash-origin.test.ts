import { expect, it } from 'vitest';
import { isSameSignature, signatureOf } from '../../../src/lab/run/signature.ts';
import { originOfOutput, originOfStack } from '../../../src/systems/shared/crash-origin.ts';

it.each([
  [
    'Go',
    'fatal: an old message\npanic: index 7 is gone\n\ngoroutine 1 [running]:\n\t/go/src/runtime/panic.go:8\n\t/app/log.go:21 +0x1d',
    { error: 'panic: index 7 is gone', site: 'log.go:21' },
  ],
  [
    'Rust',
    "thread 'main' panicked at src/log.rs:4:9:\nno entry\nnote: run with a backtrace",
    { error: "thread 'main' panicked at src/log.rs:4:9: no entry", site: 'log.rs:4' },
  ],
  [
    'Python',
    'Traceback:\n  File "/a/main.py", line 9\n  File "/a/log.py", line 2\nKeyError: 7',
    { error: 'KeyError: 7', site: 'log.py:2' },
  ],
  ['a program without an error', 'listening\nstopped', undefined],
])('finds the origin in the output of %s', (_, output, origin) => {
  expect(originOfOutput(output)).toEqual(origin);
});

const signature = (message: string, line = 1) =>
  signatureOf(
    'crash',
    originOfStack(
      `Error: ${message}\n    at f (node:fs:1:1)\n    at assert (/a/util.js:3:1)\n    at /a/log.js:${line}:5`,
    ),
    [{ input: { kind: 'put', key: 'alice' } }, { input: { kind: 'put', key: 'bob' } }],
  );

it('a signature ignores the data in a message', () => {
  expect(signature('put alice 17 /tmp/a "one" fails for carol')).toBe(
    'crash: Error put fails @ log.js:1',
  );
  expect(signature('alice is gone')).toBe(signature('bob is gone'));
});

it('a signature separates errors and throw sites', () => {
  expect(new Set([signature('gap'), signature('gap', 2), signature('overlap')]).size).toBe(3);
});

it.each([
  [signature('gap', 2), true],
  ['crash', true],
  [signature('overlap'), false],
  [signature('gap found'), false],
  ['crash: Error @ log.js:1', false],
  ['liveness', false],
])('a saved signature %s matches after an edit: %s', (saved, expected) => {
  expect(isSameSignature(signature('gap'), saved)).toBe(expected);
});

it.each([
  ['crash: panic index is @ log.go:21', true],
  ['crash: panic index is @ log.go:22', false],
])('a stored signature %s with three words matches only at its own site: %s', (saved, expected) => {
  expect(isSameSignature('crash: panic index is gone @ log.go:21', saved)).toBe(expected);
});
