import { kvModel } from 'linlab/porcupine';
import { expect, it } from 'vitest';
import { checkRun } from '../../../src/lab/run/check-run.ts';
import { EMPTY_OUTCOME } from '../../../src/lab/run/outcome.ts';
import { hasMoved } from '../../../src/lab/run/signature.ts';

it.each([
  [['linearizable', 'read-your-writes'], 'guarantee:read-your-writes'],
  [['read-your-writes', 'linearizable'], 'guarantee:read-your-writes'],
  [['linearizable', 'monotonic-reads'], 'stale-read'],
] as const)('a run is named after the weakest of %j that it violates', (guarantees, signature) => {
  const history = [
    { type: 'invoke', process: 0, time: 0, input: { kind: 'put', key: 'x', value: 'a' } },
    { type: 'ok', process: 0, time: 1, output: null },
    { type: 'invoke', process: 0, time: 2, input: { kind: 'get', key: 'x' } },
    { type: 'ok', process: 0, time: 3, output: null },
  ] as const;
  expect(checkRun({ ...EMPTY_OUTCOME, model: kvModel, history }, guarantees).signature).toBe(
    signature,
  );
});

it.each([
  ['the same line', 'throw error;', 'TypeError', 'throw error;', true],
  ['another line', 'throw error;', 'TypeError', 'return row.id;', false],
  ['another error', 'throw error;', 'RangeError', 'throw error;', false],
  ['lines that could not be read', undefined, 'TypeError', undefined, false],
])(
  'a crash at a new site has moved only if its line is known: %s',
  (_, before, error, after, moved) => {
    expect(
      hasMoved(
        { signature: 'crash: TypeError @ server.mjs:10', code: before },
        { signature: `crash: ${error} @ server.mjs:20`, code: after },
      ),
    ).toBe(moved);
  },
);
