/** The benchmark's histories: generated from a seed, or loaded from a directory of recordings. */

import { checkOperations, kv, models } from '../src/index.ts';
import type { CheckOptions, CheckResult, Model, Operation } from '../src/index.ts';
import { checkable } from '../src/formats/index.ts';
import { generate } from '../test/generate/generate.ts';
import type { ClassName, GenerateOptions } from '../test/generate/generate.ts';
import { etcdLogs, kvText, linHistNames, recordedHistory } from '../test/recorded.ts';
import { unpartitionedKv } from '../test/search/unpartitioned-kv.ts';

export interface Case {
  readonly name: string;
  /** The kind of history, such as `register-unique`. Cases in the same group run in one process. */
  readonly group: string;
  readonly operations: readonly Operation<unknown, unknown>[];
  /** The name of the equivalent model in the Porcupine driver. */
  readonly porcupine: string;
  /** The name of the equivalent PolyLin model, or null if PolyLin does not support the case. */
  readonly polylin: string | null;
  readonly expected: CheckResult['verdict'];
  check(limits: CheckOptions): CheckResult;
}

interface Size extends GenerateOptions {
  readonly label: string;
}

const VERDICTS = ['linearizable', 'violation'] as const;
const thousand = 1000;

/** Sizes for the classes with repeated values, each with and without indeterminate operations. */
const REPEATED_VALUE_SIZES = [
  [thousand, 4] as const,
  [thousand, 8] as const,
  [10 * thousand, 4] as const,
].flatMap(([operations, clients]) => [
  size(operations, clients),
  sizeWithIndeterminate(operations, clients, 2),
]);

/** The sizes at which each history class is measured. */
const SIZES: readonly (readonly [ClassName, readonly Size[]])[] = [
  [
    'register-unique',
    [
      size(thousand, 10),
      size(10 * thousand, 10),
      size(100 * thousand, 50),
      sizeWithIndeterminate(thousand, 5),
    ],
  ],
  ['register-few', [size(thousand, 20), size(thousand, 30)]],
  ['cas-few', [size(thousand, 20), size(thousand, 30)]],
  ['cas-unique', [size(thousand, 20), size(thousand, 30), sizeWithIndeterminate(thousand, 5)]],
  ['kv-hot', [size(thousand, 10), size(10 * thousand, 50), sizeWithIndeterminate(thousand, 5)]],
  ['kv-100-keys', [size(100 * thousand, 20), size(1000 * thousand, 20)]],
  [
    'queue',
    [
      size(thousand, 10),
      size(10 * thousand, 16),
      size(100 * thousand, 16),
      size(1000 * thousand, 16),
    ],
  ],
  ['stack', [size(10 * thousand, 16), size(100 * thousand, 16), size(1000 * thousand, 16)]],
  ['pqueue', [size(20 * thousand, 16)]],
  ['queue-few', REPEATED_VALUE_SIZES],
  ['stack-few', REPEATED_VALUE_SIZES],
  ['pqueue-few', REPEATED_VALUE_SIZES],
  ['kv-few', REPEATED_VALUE_SIZES],
  ['set', [size(10 * thousand, 10), size(1000 * thousand, 16)]],
  ['set-once', [size(10 * thousand, 16), size(100 * thousand, 16), size(1000 * thousand, 16)]],
  ['setall', [size(300, 20)]],
  ['counter', [size(thousand, 10)]],
];

function size(operations: number, clients: number): Size {
  return { operations, clients, label: `${formatCount(operations)} c=${clients}` };
}

function sizeWithIndeterminate(operations: number, clients: number, unknownPercent = 10): Size {
  const baseSize = size(operations, clients);
  return { ...baseSize, unknownPercent, label: `${baseSize.label} ${unknownPercent} % unknown` };
}

function formatCount(operations: number): string {
  return operations % 1000 === 0 ? `${operations / 1000}k` : String(operations);
}

/** The kinds of history for which the benchmark generates no variant with a violation. */
const LINEARIZABLE_ONLY: readonly ClassName[] = ['register-few', 'cas-few'];
const POLYLIN_CLASSES: readonly ClassName[] = ['queue', 'stack', 'pqueue', 'set-once'];

export function* generatedCases(isSelected: (name: string) => boolean): Generator<Case> {
  for (const [kind, sizes] of SIZES) {
    for (const { label, ...options } of sizes) {
      for (const verdict of LINEARIZABLE_ONLY.includes(kind)
        ? (['linearizable'] as const)
        : VERDICTS) {
        const name = `${kind} ${label} ${verdict === 'linearizable' ? 'ok' : 'bad'}`;
        if (!isSelected(name)) continue;
        const { model, operations } = generate(kind, { ...options, verdict });
        const polylin = POLYLIN_CLASSES.includes(kind) ? model : null;
        const metadata = { porcupine: model, polylin, expected: verdict };
        yield createCase(
          name,
          kind,
          models[model] as Model<unknown, unknown, unknown>,
          operations,
          metadata,
        );
      }
    }
  }
}

interface CaseMetadata {
  readonly porcupine: string;
  readonly polylin: string | null;
  readonly expected: CheckResult['verdict'];
}

function createCase<S, I, O>(
  name: string,
  group: string,
  model: Model<S, I, O>,
  operations: readonly Operation<I, O>[],
  metadata: CaseMetadata,
): Case {
  const check = (limits: CheckOptions): CheckResult => checkOperations(model, operations, limits);
  return { name, group, operations, check, ...metadata };
}

const partitionedModel = kv({ initial: '' });
const unpartitionedModel = unpartitionedKv(partitionedModel, 'all');

export function* recordedCases(
  dir: string,
  isSelected: (name: string) => boolean,
): Generator<Case> {
  for (const { name, expect, operations } of etcdLogs(dir)) {
    if (!isSelected(name)) continue;
    const expected = expect === 'illegal' ? 'violation' : 'linearizable';
    const metadata = { porcupine: 'cas-register', polylin: null, expected } as const;
    yield createCase(name, 'etcd', models['cas-register'], operations, metadata);
  }
  yield* recordedKvCases(dir, isSelected);
  yield* linHistCases(dir, isSelected);
}

function* recordedKvCases(dir: string, isSelected: (name: string) => boolean): Generator<Case> {
  for (const name of ['c01-ok', 'c01-bad', 'c10-ok', 'c10-bad', 'c50-ok', 'c50-bad']) {
    const operations = kvText(dir, `${name}.txt`);
    const expected = name.endsWith('ok') ? 'linearizable' : 'violation';
    const metadata = { porcupine: 'kv', polylin: null, expected } as const;
    if (isSelected(`kv ${name}`))
      yield createCase(`kv ${name}`, 'kv', partitionedModel, operations, metadata);
    const unpartitionedName = `kv ${name} unpartitioned`;
    if (!name.startsWith('c10') || !isSelected(unpartitionedName)) continue;
    yield createCase(unpartitionedName, 'kv', unpartitionedModel, operations, {
      ...metadata,
      porcupine: 'kv-whole',
    });
  }
}

function* linHistCases(dir: string, isSelected: (name: string) => boolean): Generator<Case> {
  for (const name of linHistNames(dir)) {
    if (!isSelected(name)) continue;
    const expected = name.endsWith('ok') ? 'linearizable' : 'violation';
    const history = recordedHistory(dir, `synthetic/${name}.jsonl.gz`);
    const { model, operations } = checkable(history);
    const metadata = { porcupine: history.model, polylin: null, expected } as const;
    yield createCase(name, 'lin-hist', model, operations, metadata);
  }
}
