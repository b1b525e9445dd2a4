import type { RunOutcome } from '../../../src/lab/run/outcome.ts';
import { kvModel } from 'linlab/porcupine';
import { expect, it } from 'vitest';
import { checkRun } from '../../../src/lab/run/check-run.ts';
import { describeModelError } from '../../../src/lab/run/model-error.ts';

it.each([
  ['set(key: "x", value: "1")', { kind: 'set', value: '1' }, '1'],
  ['put(key: "x", val: "1")', { kind: 'put', val: '1' }, '1'],
  ['get(key: "x") -> {"value":"1"}', { kind: 'put', value: '1' }, { value: '1' }],
])('checkRun explains that %s does not fit kvModel', (received, write, output) => {
  const history = [
    { process: 0, type: 'invoke', input: { key: 'x', ...write } },
    { process: 0, type: 'ok', output: null },
    { process: 0, type: 'invoke', input: { kind: 'get', key: 'x' } },
    { process: 0, type: 'ok', output },
  ].map((event, time) => ({ ...event, time })) as RunOutcome['history'];
  const { verdict, explanation } = checkRun({ history, failures: [], model: kvModel });
  expect(verdict).toBe('unknown');
  expect(explanation).toContain(received);
  expect(explanation).toContain('Expected: get(key) -> string or null, put(key, value)');
  expect(() => checkRun({ history, failures: [], model: kvModel }, ['sequential'])).toThrow(
    received,
  );
});

it('describeModelError keeps the original error when a result is not JSON-serializable', () => {
  const calls = [{ process: 0, call: 0, return: 1, input: { kind: 'read' }, output: 1n }];
  const message = describeModelError({ ...kvModel, name: 'custom' }, calls, new Error('bad step'));
  expect(message).toMatch(/read\(\) -> <bigint>\. Use .*MODELS\.md.*Error: bad step$/);
});
