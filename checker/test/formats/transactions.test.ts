/** Tests multi-register transactions in Jepsen, Maelstrom and Knossos histories. */

// @module-tag sampled

import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { checkable, readHistory } from '../../src/formats/index.ts';
import { writeHistory } from '../../src/formats/write.ts';
import type { ReadOptions } from '../../src/formats/index.ts';
import { checkOperations, explain } from '../../src/index.ts';
import type { Operation } from '../../src/index.ts';
import { history } from '../arbitrary.ts';
import { isLinearizable } from '../oracle.ts';
import type { Sequential } from '../oracle.ts';
import { runs } from '../../../test/support/runs.ts';

type Step = readonly [f: 'r' | 'w', key: number, value: number | null];
type Cells = readonly (number | null)[];
interface Txn {
  readonly kind: 'txn';
  readonly steps: readonly Step[];
}

const spec: Sequential<Cells, Txn, readonly Step[]> = {
  initial: [null, null],
  apply(cells, { steps }) {
    const registers = [...cells];
    const seen = steps.map(([f, key, value]): Step => {
      if (f === 'w') registers[key] = value;
      return [f, key, registers[key] ?? null];
    });
    return [registers, seen];
  },
  accepts: (expected, seen) => JSON.stringify(expected) === JSON.stringify(seen),
  key: (cells) => cells.join(),
};

const step = fc
  .tuple(fc.constantFrom('r', 'w'), fc.nat(1), fc.nat(2))
  .map(([f, key, value]): Step => (f === 'r' ? [f, key, null] : ['w', key, value]));
const txn = fc
  .array(step, { minLength: 1, maxLength: 4 })
  .map((steps): Txn => ({ kind: 'txn', steps }));

/**
 * Reshapes a result that the generator swapped in from another transaction so that it matches this
 * transaction's steps.
 */
function alignOutput(operation: Operation<Txn, readonly Step[]>): typeof operation {
  if (operation.return === null) return operation;
  const output = operation.input.steps.map((request, index): Step => {
    const [f, key] = request;
    return f === 'w'
      ? request
      : [f, key, operation.output[index % operation.output.length]?.[2] ?? null];
  });
  return { ...operation, output };
}

const edn = (steps: readonly Step[]): string =>
  `[${steps.map(([f, key, value]) => `[:${f} ${key} ${value ?? 'nil'}]`).join(' ')}]`;

const okEvents = (process: number, request: string, response: string, f = 'txn'): string =>
  `{:process ${process}, :type :invoke, :f :${f}, :value ${request}}
{:process ${process}, :type :ok, :f :${f}, :value ${response}}\n`;

function explainText(text: string, options?: ReadOptions) {
  const { model, operations } = checkable(readHistory(text, 'history.edn', options));
  return explain(model, operations);
}

describe('transactions', () => {
  it('the checker agrees with the oracle on transactions that access a register repeatedly', () => {
    const tally = { linearizable: 0, violation: 0, unknown: 0 };
    fc.assert(
      fc.property(history(spec, txn, 6), (generated) => {
        const operations = generated.map(alignOutput);
        const events = operations.flatMap((operation, process) => {
          const text = (type: string, steps: readonly Step[]): string =>
            `{:process ${process}, :type :${type}, :f :txn, :value ${edn(steps)}}`;
          const call = {
            at: operation.call,
            isReturn: 0,
            text: text('invoke', operation.input.steps),
          };
          if (operation.return === null) return [call];
          return [call, { at: operation.return, isReturn: 1, text: text('ok', operation.output) }];
        });
        const text = events
          .toSorted((a, b) => a.at - b.at || a.isReturn - b.isReturn)
          .map((event) => event.text)
          .join('\n');
        const read = readHistory(text, 'history.edn', { nil: 'absent', model: 'multi-register' });
        const { model, operations: parsedOperations } = checkable(read);
        const { verdict } = checkOperations(model, parsedOperations);
        tally[verdict]++;
        expect(verdict).toBe(isLinearizable(spec, operations) ? 'linearizable' : 'violation');
        const written = readHistory(writeHistory(read, 'lin-hist'), 'x');
        expect(written.operations).toEqual(read.operations);
      }),
      { seed: 18, numRuns: runs(1500) },
    );
    expect(Math.min(tally.linearizable, tally.violation)).toBeGreaterThan(runs(1500) / 6);
  });

  it.each([
    ['[[:r x nil] [:r x nil]]', '[[:r x 1] [:r x 2]]', 'after it had read it as 1'],
    ['[[:w x 1] [:r x nil]]', '[[:w x 1] [:r x 2]]', 'after it had written it as 1'],
    ['[[:r x nil] [:w x 2] [:r x nil]]', '[[:r x 1] [:w x 2] [:r x 1]]', 'written it as 2'],
  ])('reports an internal inconsistency when %s returns %s', (request, response, message) => {
    const writes =
      okEvents(0, '[[:w x 1]]', '[[:w x 1]]') + okEvents(0, '[[:w x 2]]', '[[:w x 2]]');
    const explanation = explainText(okEvents(1, request, response) + writes, {
      initial: { "'x": 1 },
    });
    if (explanation.verdict !== 'violation') throw new Error(explanation.verdict);
    expect([explanation.anomaly, explanation.core]).toEqual(['internal-inconsistency', [0]]);
    expect(explanation.sentences[0]).toContain(message);
  });

  it('reports a lost update when two transactions read and overwrite the same value', () => {
    const add = (from: string, to: number): readonly [string, string] => [
      `[[:r :x nil] [:w :x ${to}]]`,
      `[[:r :x ${from}] [:w :x ${to}]]`,
    ];
    const text = okEvents(0, ...add('1', 2)) + okEvents(1, ...add('1', 3));
    const explanation = explainText(text, { initial: { x: 1 } });
    expect(explanation).toMatchObject({ verdict: 'violation', anomaly: 'lost-update' });
    const valid = okEvents(0, ...add('1', 2)) + okEvents(1, ...add('2', 3));
    expect(explainText(valid, { initial: { x: 1 } }).verdict).toBe('linearizable');
  });

  it('recognizes a transaction by its steps regardless of the operation name', () => {
    const text = (seen: number): string =>
      okEvents(2, '[[:w 9 2]]', '[[:w 9 2]]', 'write') +
      okEvents(2, '[[:r 9 nil]]', `[[:r 9 ${seen}]]`, 'read');
    expect(explainText(text(2)).verdict).toBe('linearizable');
    expect(explainText(text(3)).verdict).toBe('violation');
    expect(explainText(text(2) + okEvents(2, '[[:r 9 nil]]', '[[:r 9 2]]')).verdict).toBe(
      'linearizable',
    );
    const message = '1:1: a transaction under :f :write; expected either plain values';
    expect(() => explainText(text(2), { model: 'register' })).toThrow(message);
    expect(() => explainText(text(2) + okEvents(2, 'nil', '2', 'read'))).toThrow(message);
  });

  it('gives each independent key its own registers', () => {
    const text = (key: number): string =>
      okEvents(0, '[1 [[:w :x 5]]]', '[1 [[:w :x 5]]]') +
      okEvents(0, `[${key} [[:r :x nil]]]`, `[${key} [[:r :x 5]]]`);
    expect(explainText(text(1)).verdict).toBe('linearizable');
    expect(explainText(text(2)).verdict).toBe('violation');
  });

  it('rejects list-append transactions', () => {
    const text = okEvents(0, '[[:append 1 2]]', '[[:append 1 2]]');
    expect(() => explainText(text)).toThrow(
      '1:1: [:append 1 2], which appends to a list; expected reads',
    );
  });
});
