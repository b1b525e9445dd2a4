/**
 * Tests that a pass is reported as inconclusive if an operation type never completed or clients
 * never overlapped.
 */

import { expect, it } from 'vitest';
import { evidenceOfEvents, models } from '../../src/index.ts';
import type { History, RegisterInput } from '../../src/index.ts';
import '../../src/vitest/index.ts';

const writeThenRead = (
  reader: number,
  end: 'ok' | 'fail' | 'info',
): History<RegisterInput, number | null> => [
  { process: 0, type: 'invoke', time: 0, input: { kind: 'write', value: 1 } },
  { process: 0, type: 'ok', time: 1, output: null },
  { process: reader, type: 'invoke', time: 2, input: { kind: 'read' } },
  { process: reader, type: end, time: 3, ...(end === 'ok' && { output: 1 }) },
];

it.each([
  [0, 'fail', 'no read operation ever completed'],
  [0, 'info', 'no read operation ever completed'],
  [1, 'ok', 'never overlapped'],
] as const)(
  'warns that a pass proves little when a write is followed by one read (client %i, outcome %s)',
  (reader, end, reason) => {
    expect(evidenceOfEvents(writeThenRead(reader, end)).warnings).toEqual([
      expect.stringContaining(reason),
    ]);
  },
);

it('does not require overlapping calls from a single client, even with `strict: true`', () => {
  expect(writeThenRead(0, 'ok')).toBeLinearizable(models.register, { strict: true });
});

it('fails a history in which no result was checked, unless `strict` is false', () => {
  const history = writeThenRead(0, 'info');
  expect(() => expect(history).toBeLinearizable(models.register)).toThrow('no read operation');
  expect(() => expect([]).toBeLinearizable(models.register)).toThrow('no operations');
  expect(history).toBeLinearizable(models.register, { strict: false });
});

it('requires overlapping calls only with `strict: true`', () => {
  const history = writeThenRead(1, 'ok');
  expect(history).toBeLinearizable(models.register);
  expect(() => expect(history).toBeLinearizable(models.register, { strict: true })).toThrow(
    'never overlapped',
  );
});
