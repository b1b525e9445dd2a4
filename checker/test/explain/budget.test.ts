// Tests that explanations end within their budget and keep the verdict.

import { expect, it } from 'vitest';
import type { KvInput, KvOutput, Model, Operation } from '../../src/index.ts';
import { checkSequential, checkSessionGuarantees, explain, ILLEGAL } from '../../src/index.ts';
import { classifyKv } from '../../src/explain/anomaly.ts';

const inSequence = <I, O>(calls: readonly (readonly [I, O])[]): Operation<I, O>[] =>
  calls.map(([input, output], nth) => ({
    process: 0,
    input,
    output,
    call: 2 * nth,
    return: 2 * nth + 1,
  }));

/** Twenty appends are followed by an impossible call. Every order of the appends gives another state. */
const APPENDS = inSequence(Array.from({ length: 21 }, (_, nth) => [20 - nth, null] as const));

class Log {
  readonly text: string;
  constructor(text: string) {
    this.text = text;
  }
}

class LargeLogModel implements Model<Log, number, null> {
  readonly name = 'log';
  readonly #initial = 'x'.repeat(100_000);
  calls = 0;
  init(): Log {
    return new Log(this.#initial);
  }
  step({ text }: Log, input: number): Log | typeof ILLEGAL {
    this.calls++;
    return input === 0 ? ILLEGAL : new Log(`${text} ${input}`);
  }
}

class UnhashedLogModel extends LargeLogModel {
  equal(a: Log, b: Log): boolean {
    this.calls++;
    return a === b;
  }
}

const CHECKS = [
  ['explain', explain],
  ['checkSequential', checkSequential],
] as const;

it.each(CHECKS)('%s limits the steps and comparisons on large states', (_, check) => {
  for (const model of [new LargeLogModel(), new UnhashedLogModel()]) {
    expect(check(model, APPENDS)).toMatchObject({ verdict: 'violation', minimal: false });
    expect(model.calls).toBeLessThan(10_000);
  }
});

it.each(CHECKS)('%s stops within a few calls of the model after an abort', (_, check) => {
  const model = new UnhashedLogModel();
  const signal = {
    get aborted(): boolean {
      return model.calls > 2000;
    },
  };
  expect(check(model, APPENDS, { signal }).verdict).toBe('violation');
  expect(model.calls).toBeLessThan(2100);
});

it('classifyKv does at most quadratic work on a large core', () => {
  let inspections = 0;
  const rounds = Array.from({ length: 50 }, (_, nth): [KvInput, KvOutput][] => [
    [
      {
        kind: 'put',
        key: 'x',
        get value(): string {
          inspections++;
          return String(nth % 5);
        },
      },
      null,
    ],
    [{ kind: 'get', key: 'x' }, String(nth % 5)],
  ]);
  const operations = inSequence(rounds.flat());
  classifyKv(operations, [...operations.keys()]);
  expect(inspections).toBeLessThan(operations.length ** 2);
});

it('checkSessionGuarantees stops minimizing after an abort, even if no subset needs a search', () => {
  const read = [{ kind: 'get', key: 'x' }, 'never written'] as const;
  const result = checkSessionGuarantees(inSequence<KvInput, KvOutput>([read, read]), {
    signal: { aborted: true },
  });
  expect(result).toMatchObject({ verdict: 'violation', core: [0], minimal: false });
});
