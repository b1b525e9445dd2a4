import { expect, it } from 'vitest';
import { bank, models } from '../../src/index.ts';

const MAX = Number.MAX_SAFE_INTEGER;

it('the counter rejects a sum that may be rounded', () => {
  expect(models.counter.step(MAX - 1, { kind: 'add', amount: 1 }, null)).toBe(MAX);
  expect(() => models.counter.step(-MAX, { kind: 'add', amount: -2 }, null)).toThrow(RangeError);
});

it('the bank rejects a balance that may be rounded', () => {
  const model = bank({ initial: { a: 2, b: MAX } });
  const transfer = { kind: 'transfer', from: 'a', to: 'b', amount: 2 } as const;
  expect(() => model.step(model.init(), transfer, true)).toThrow(RangeError);
});
