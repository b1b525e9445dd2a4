import { kvModel } from 'linlab/porcupine';
import { expect, it } from 'vitest';
import { checkVerdict } from '../../../src/lab/run/check-run.ts';

const history = [
  { process: 0, type: 'invoke', time: 0, input: { kind: 'get', key: 'x' } },
  { process: 0, type: 'ok', time: 1, output: null },
];

const check = (model: object, failures: object[] = []) =>
  checkVerdict({ history, failures, model, traceHash: null } as never);

it('a model that loops leaves its cases undecided, and hides no stall', () => {
  const model = {
    name: 'spinning',
    init: () => null,
    step() {
      for (;;);
    },
  };
  expect(check(model)).toMatchObject({
    verdict: 'unknown',
    explanation: expect.stringContaining('`step` of the model spinning loops forever'),
  });
  expect(check(model, [{ kind: 'liveness', atMs: 1, detail: 'stuck' }]).anomaly).toBe('liveness');
  expect(check({ ...model, name: 'other', init: kvModel.init, step: () => null }).verdict).toBe(
    'linearizable',
  );
});
