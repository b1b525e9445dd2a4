/**
 * Tests that writing a history and reading it back preserves its operations and their real-time
 * order.
 */

// @module-tag sampled

import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { checkable, FormatError, readHistory } from '../../src/formats/index.ts';
import { writeHistory } from '../../src/formats/write.ts';
import type { HistoryFile, ReadOptions } from '../../src/formats/index.ts';
import type { ModelName } from '../../src/formats/history-file.ts';
import type { OutputFormat } from '../../src/formats/write.ts';
import { checkOperations } from '../../src/index.ts';
import type { Operation } from '../../src/index.ts';
import { generate } from '../generate/generate.ts';

type AnyOperation = Operation<unknown, unknown>;
type Exchange = readonly [input: unknown, output: unknown];

const scalar = fc.oneof(
  fc.integer({ min: -9, max: 99 }),
  fc.boolean(),
  fc.constantFrom('', 'a', 'b c', '\n"\\', 'ü', '1', 'nil', ':key', '[1 2]', '#{:a}', "'x"),
  fc.constantFrom('#N 9007199254740993', '#N -9007199254740993', '#M 0.12345678901234567891'),
);
const nullableScalar = fc.oneof(scalar, fc.constant(null));
const text = fc.constantFrom('', 'x', 'yy', ' z ', '"q', '12', ':k', '[1]');
const key = fc.constantFrom('k', '4', 'a b', '');
const name = fc.constantFrom('x', 'y', '7', 'a b');
const kinds = <K extends string>(...all: K[]): fc.Arbitrary<K> => fc.constantFrom(...all);
const exchange = (
  input: fc.Arbitrary<unknown>,
  output: fc.Arbitrary<unknown>,
): fc.Arbitrary<Exchange> => fc.tuple(input, output);
const nothing = fc.constant(null);
const registerOps = [
  exchange(fc.record({ kind: fc.constant('read') }), nullableScalar),
  exchange(fc.record({ kind: fc.constant('write'), value: nullableScalar }), nothing),
];
const registersOf = fc.dictionary(name, nullableScalar, { minKeys: 1, maxKeys: 3 });

const EXCHANGES: Readonly<Record<ModelName, fc.Arbitrary<Exchange>>> = {
  register: fc.oneof(...registerOps),
  'cas-register': fc.oneof(
    ...registerOps,
    exchange(
      fc.record({ kind: fc.constant('cas'), from: nullableScalar, to: nullableScalar }),
      fc.boolean(),
    ),
  ),
  kv: fc.oneof(
    exchange(fc.record({ kind: fc.constant('get'), key }), fc.oneof(text, nothing)),
    exchange(fc.record({ kind: kinds('put', 'append'), key, value: text }), nothing),
    exchange(fc.record({ kind: fc.constant('delete'), key }), nothing),
    exchange(
      fc.record({ kind: fc.constant('cas'), key, from: fc.oneof(text, nothing), to: text }),
      fc.boolean(),
    ),
  ),
  counter: fc.oneof(
    exchange(fc.record({ kind: fc.constant('read') }), fc.integer()),
    exchange(
      fc.record({ kind: fc.constant('add'), amount: fc.integer({ min: -5, max: 5 }) }),
      fc.oneof(fc.integer(), nothing),
    ),
  ),
  set: exchange(
    fc.record({ kind: kinds('add', 'remove', 'contains'), element: scalar }),
    fc.boolean(),
  ),
  setall: fc.oneof(
    exchange(fc.record({ kind: fc.constant('add'), element: scalar }), nothing),
    exchange(fc.record({ kind: fc.constant('read') }), fc.array(scalar, { maxLength: 4 })),
  ),
  queue: fc.oneof(
    exchange(fc.record({ kind: fc.constant('enq'), value: scalar }), nothing),
    exchange(fc.record({ kind: fc.constant('deq') }), nullableScalar),
  ),
  stack: fc.oneof(
    exchange(fc.record({ kind: fc.constant('push'), value: scalar }), nothing),
    exchange(fc.record({ kind: fc.constant('pop') }), nullableScalar),
  ),
  pqueue: fc.oneof(
    exchange(fc.record({ kind: fc.constant('insert'), value: fc.integer() }), nothing),
    exchange(fc.record({ kind: kinds('poll', 'peek') }), fc.oneof(fc.integer(), nothing)),
  ),
  mutex: exchange(
    fc.record({ kind: kinds('acquire', 'release'), owner: nullableScalar }),
    fc.constant(true),
  ),
  bank: fc.oneof(
    exchange(
      fc.record({
        kind: fc.constant('transfer'),
        from: fc.oneof(key, nothing),
        to: fc.oneof(key, nothing),
        amount: fc.nat(9),
      }),
      fc.constant(true),
    ),
    exchange(fc.record({ kind: fc.constant('balance'), account: key }), fc.integer()),
    exchange(fc.record({ kind: fc.constant('read') }), fc.dictionary(name, fc.nat(9))),
  ),
  'reentrant-mutex': exchange(
    fc.record({ kind: kinds('acquire', 'release'), owner: scalar }),
    fc.constant(true),
  ),
  semaphore: exchange(
    fc.oneof(
      fc.record({ kind: kinds('acquire', 'release') }),
      fc.record({ kind: kinds('acquire', 'release'), permits: fc.nat(9) }),
    ),
    fc.constant(true),
  ),
  'swap-register': fc.oneof(
    exchange(fc.record({ kind: fc.constant('read') }), nullableScalar),
    exchange(fc.record({ kind: fc.constant('swap'), value: nullableScalar }), nullableScalar),
  ),
  job: exchange(
    fc.record({ kind: kinds('claim', 'finish'), job: scalar, worker: scalar }),
    fc.constant(true),
  ),
  lease: exchange(
    fc.oneof(
      fc.record({
        kind: kinds('acquire', 'renew'),
        owner: scalar,
        forMs: fc.nat(9),
        askedMs: fc.nat(9),
        answeredMs: fc.oneof(fc.nat(9), nothing),
      }),
      fc.record({
        kind: fc.constant('release'),
        owner: scalar,
        askedMs: fc.nat(9),
        answeredMs: fc.oneof(fc.nat(9), nothing),
      }),
    ),
    fc.constant(true),
  ),
  'multi-register': fc.oneof(
    registersOf.map((values): Exchange => [{ kind: 'read', keys: Object.keys(values) }, values]),
    registersOf.map((values): Exchange => [{ kind: 'write', values }, null]),
    registersOf
      .filter((values) => Object.keys(values).length > 1)
      .map((values): Exchange => {
        const [first, ...rest] = Object.entries(values);
        const [keys, seen] = [rest.map(([register]) => register), Object.fromEntries(rest)];
        return [{ kind: 'write', keys, values: Object.fromEntries([first ?? ['x', 1]]) }, seen];
      }),
  ),
};

/**
 * Generates histories with random intervals on up to four processes. Some operations are pending.
 */
function historyOf(model: ModelName, isKeyed: boolean): fc.Arbitrary<HistoryFile> {
  const operation = fc.tuple(
    EXCHANGES[model],
    fc.nat(3),
    fc.nat(20),
    fc.oneof(fc.nat(6), fc.constant(null)),
    fc.constantFrom('1', 'k'),
  );
  return fc.array(operation, { maxLength: 12 }).map((generated) => {
    const operations = generated.map(
      ([[input, output], process, call, length, object]): AnyOperation => {
        const fullInput = isKeyed ? { ...(input as object), key: object } : input;
        if (length === null) return { process, input: fullInput, call, return: null };
        return { process, input: fullInput, output, call, return: call + length };
      },
    );
    const initial = model === 'kv' ? '' : undefined;
    const rest = { isKeyed, initial, failed: [], notes: [], places: [] };
    return { format: 'lin-hist', model, operations, ...rest } as unknown as HistoryFile;
  });
}

const sorted = ({ operations }: HistoryFile): readonly AnyOperation[] =>
  (operations as readonly AnyOperation[]).toSorted((a, b) => a.call - b.call);

/**
 * Reduces a history to its inputs, outputs and real-time order, ignoring timestamps and process
 * IDs.
 */
function shapeOf(history: HistoryFile): unknown {
  const operations = sorted(history);
  const before = operations.map((operation) =>
    operations.flatMap((other, index) =>
      operation.return !== null && operation.return < other.call ? [index] : [],
    ),
  );
  const calls = operations.map((operation) => [
    operation.input,
    operation.return === null ? 'pending' : operation.output,
  ]);
  return { model: history.model, isKeyed: history.isKeyed, calls, before };
}

const MODELS = Object.keys(EXCHANGES) as ModelName[];
const READ_OPTIONS: ReadOptions = { failures: 'observed', nil: 'absent' };

function expectRoundTrip(history: HistoryFile, format: OutputFormat): void {
  const options = { ...READ_OPTIONS, model: history.model, independent: history.isKeyed };
  const reread = readHistory(writeHistory(history, format), 'x.edn', { ...options, format });
  expect(shapeOf(reread)).toEqual(shapeOf(history));
}

describe('export and import', () => {
  it.each(MODELS)('round-trips a %s history through lin-hist exactly', (model) => {
    fc.assert(
      fc.property(historyOf(model, false), (history) => {
        const reread = readHistory(writeHistory(history, 'lin-hist'), 'x', { format: 'lin-hist' });
        expect(reread.operations).toEqual(sorted(history));
        expect([reread.model, reread.initial]).toEqual([model, history.initial]);
      }),
    );
  });

  it.each(MODELS)('round-trips a %s history through EDN', (model) => {
    fc.assert(
      fc.property(historyOf(model, false), (history) => expectRoundTrip(history, 'jepsen-edn')),
    );
  });

  it.each(['register', 'cas-register', 'queue'] as const)(
    'round-trips the independent keys of a %s history',
    (model) => {
      fc.assert(
        fc.property(historyOf(model, true), (history) => {
          expectRoundTrip(history, 'jepsen-edn');
          expectRoundTrip(history, 'lin-hist');
        }),
      );
    },
  );

  it.each(['kv', 'register', 'cas-register'] as const)(
    'round-trips a %s history through the linlab format',
    (model) => {
      fc.assert(
        fc.property(historyOf(model, false), (history) => {
          const { initial: _, ...absent } = history;
          expectRoundTrip({ ...absent, initial: undefined } as HistoryFile, 'linlab');
        }),
      );
    },
  );

  it('conversion to any format preserves the verdict', () => {
    for (const verdict of ['linearizable', 'violation'] as const) {
      const { operations } = generate('register-unique', { operations: 60, clients: 4, verdict });
      const lines = operations.map(({ process, input, call, ...rest }) => {
        const isRead = input.kind === 'read';
        const result = rest.return === null ? null : (rest as { output: unknown }).output;
        const value = isRead ? null : (input as { value: unknown }).value;
        return JSON.stringify([process, isRead ? 'r' : 'w', '', value, result, call, rest.return]);
      });
      const header = '{"format":"lin-hist/1","model":"register"}';
      const history = readHistory([header, ...lines].join('\n'), 'x');
      for (const format of ['lin-hist', 'jepsen-edn', 'linlab'] as const) {
        const reread = checkable(
          readHistory(writeHistory(history, format), 'x', { nil: 'absent' }),
        );
        expect(checkOperations(reread.model, reread.operations).verdict).toBe(verdict);
      }
    }
  });

  it('rejects histories that the output format cannot represent', () => {
    const header = (model: string, extraFields = ''): string =>
      `{"format":"lin-hist/1","model":"${model}"${extraFields}}`;
    const row = (...parts: unknown[]): string => JSON.stringify([0, ...parts, 0, 1]);
    const expectRejected = (source: string, format: OutputFormat, message: string): void => {
      const history = readHistory(source, 'x');
      expect(() => writeHistory(history, format)).toThrow(FormatError);
      expect(() => writeHistory(history, format)).toThrow(message);
    };
    expectRejected(`${header('kv', ',"initial":null')}\n`, 'jepsen-edn', '"" for kv');
    expectRejected(`${header('register', ',"initial":3')}\n`, 'jepsen-edn', 'an initial value');
    expectRejected(
      `${header('mutex')}\n${row('acquire', '', null, false)}`,
      'jepsen-edn',
      'a rejected acquire',
    );
    expectRejected(`${header('queue')}\n`, 'linlab', 'a history of a queue');
    expectRejected(`${header('kv')}\n`, 'linlab', 'an initial value');
    expectRejected(`${header('register', ',"keyed":true')}\n`, 'linlab', 'independent keys');
  });
});
