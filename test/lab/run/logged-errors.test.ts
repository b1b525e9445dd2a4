import { expect, it } from 'vitest';
import { selectLoggedErrors } from '../../../src/lab/run/logged-errors.ts';
import { isSameSignature } from '../../../src/lab/run/signature.ts';
import { quoteError } from '../../../src/systems/shared/crash-origin.ts';

const STALL = { kind: 'liveness', atMs: 9000, detail: '' } as const;
const FAULT = { fault: 0, fromMs: 0, toMs: 1000 };

const logOf = (lines: readonly string[], atMs = 2000, replica = 0) =>
  lines.map((text) => ({ replica, atMs, text }));

const TRACEBACK = [
  'Traceback (most recent call last):',
  '  File "server.py", line 17, in put',
  '    log[count] = query',
  'IndexError: list assignment index out of range',
];
const SEGFAULT = [
  'Segmentation fault',
  '  code: SEGV_MAPERR',
  'Please file a bug',
  'Attempting backtrace...',
  '#0  0x55d1 in print_backtrace+9',
  '#1  0x55d2 in panic+17',
];
const BOOT = ['Exception during startup:', 'error:{badmatch,eof}', '    flags:read/0, line 5'];
const GO = ['panic: nil map', 'goroutine 7 [running]:', 'main.apply(0x1)', '\t/src/log.go:5'];
const JAVA = ['java.lang.IllegalStateException: gap', '\tat Log.add(Log.java:4)', 'Caused by: x'];

it.each([[TRACEBACK], [SEGFAULT], [BOOT], [GO], [JAVA]])('a stall quotes all of %j', (lines) => {
  const log = logOf(['started', ...lines, 'stopping']);
  expect(selectLoggedErrors({ log, faultPeriods: [] }, STALL)).toMatchObject([{ lines }]);
});

it('repeated errors are counted, and those of other nodes are not repeated', () => {
  const log = [
    ...Array.from({ length: 107 }, (_, nth) =>
      logOf(TRACEBACK.with(2, `    log[${nth}] = query`), 2000 + nth),
    ).flat(),
    ...logOf(TRACEBACK.with(2, '    log[0] = query'), 3000, 1),
  ];
  expect(selectLoggedErrors({ log, faultPeriods: [] }, STALL)).toMatchObject([
    { replica: 0, atMs: 2000, count: 107 },
  ]);
});

it.each([
  ['during a fault', 500, STALL, 0],
  ['after the faults', 1500, STALL, 1],
  ['after the stall was reported', 9500, STALL, 0],
  ['in a run that only has a wrong result', 1500, undefined, 0],
])('an error of one line %s', (_, atMs, failure, count) => {
  const log = logOf(['ERROR peer unreachable'], atMs);
  expect(selectLoggedErrors({ log, faultPeriods: [FAULT] }, failure)).toHaveLength(count);
});

it.each([
  [SEGFAULT, 'Segmentation fault'],
  [BOOT, 'Exception during startup: error:{badmatch,eof}'],
])('the quote of %j is its message', (lines, quote) => {
  expect(quoteError([...lines, 'stopping'].join('\n'))).toBe(quote);
});

it('a saved signature with only the first line of an error still matches', () => {
  const saved = 'liveness: Exception during startup';
  expect(isSameSignature(saved, `${saved} error badmatch eof`)).toBe(true);
  expect(isSameSignature(saved, 'liveness: Exception during shutdown')).toBe(false);
});
