// Simplifies kvpaxos operations and shortens their keys and values during shrinking.

import type { Scenario } from '../../../lab/scenario/scenario.ts';
import type { Commit, Values } from '../../kv/operation.ts';
import type { KvKind } from '../../kv/operation-descriptor.ts';
import { buildOperation, argumentsOf, valuesWrittenBy } from '../../kv/operation-arguments.ts';
import { OPERATION_KINDS, OPERATIONS } from '../../kv/operations.ts';
import type { StreamOperation, StoreOperation } from '../../kv/stream-operations.ts';
import { isStream } from '../../kv/stream-operations.ts';
import type { StoreScenario } from '../store-scenario.ts';
import { assertStoreScenario } from '../store-scenario.ts';

const NAMES = 'abcdefghijklmnopqrstuvw';

const SIMPLEST_KIND: KvKind = 'put';

/** Operation kinds, simplest first. */
const KINDS = [SIMPLEST_KIND, ...OPERATION_KINDS.filter((kind) => kind !== SIMPLEST_KIND)];

/** Returns the values that an operation may write. */
function valuesOf(operation: StoreOperation): string[] {
  if (isStream(operation)) return [];
  if (operation.kind !== 'commit') return valuesWrittenBy(operation);
  return Object.values(operation.set).filter((value) => value !== null);
}

/**
 * Returns simpler forms of a commit: each write as a single `put`, then the commit without its TTL
 * or without one key.
 */
function simplerCommits(commit: Commit): StoreOperation[] {
  const { ttlMs: _ttl, ...withoutTtl } = commit;
  const { if: expected, set } = commit;
  const withoutEachKey = (values: Values): Values[] =>
    Object.keys(values).map((key) => {
      const { [key]: _, ...others } = values;
      return others;
    });
  const puts = Object.entries(set).flatMap(([key, value]): StoreOperation[] =>
    value === null ? [] : [{ kind: 'put', key, value }],
  );
  const commits = [
    ...(commit.ttlMs === undefined ? [] : [withoutTtl]),
    ...withoutEachKey(expected).map((remaining): Commit => ({ ...commit, if: remaining })),
    ...withoutEachKey(set).map((remaining): Commit => ({ ...commit, set: remaining })),
  ];
  return [...puts, ...commits];
}

/** Returns a listing or watch without one of its options, or a shorter watch. */
function simplerStreams(stream: StreamOperation): StreamOperation[] {
  if (stream.kind === 'list-entries') {
    return (['prefix', 'from', 'to', 'pauseMs'] as const).flatMap((option) => {
      const { [option]: value, ...others } = stream;
      return value === undefined ? [] : [others];
    });
  }
  const { resume, ...fresh } = stream;
  return [
    ...(stream.prefix === '' ? [] : [{ ...stream, prefix: '' }]),
    ...(resume === undefined ? [] : [fresh]),
  ];
}

/** Returns a short value that no operation in the scenario writes. */
function unusedValue({ clients }: StoreScenario): string {
  const used = new Set(
    clients.flatMap(({ operations }) => operations.flatMap(({ operation }) => valuesOf(operation))),
  );
  return [...NAMES].find((name) => !used.has(name)) ?? NAMES;
}

/**
 * Returns operations of simpler kinds on the same key, reusing the written value if there is one.
 */
export function simplerKvOperations(
  operation: StoreOperation,
  scenario: Scenario,
): StoreOperation[] {
  assertStoreScenario(scenario);
  if (isStream(operation)) return simplerStreams(operation);
  if (operation.kind === 'commit') return simplerCommits(operation);
  const { kind, key } = operation;
  const value = valuesWrittenBy(operation)[0] ?? unusedValue(scenario);
  return KINDS.slice(0, KINDS.indexOf(kind)).map((simplerKind) =>
    OPERATIONS[simplerKind].make({ key, value, expected: null }),
  );
}

/** Returns a function that assigns the letters of `names` to strings in order of first use. */
function createRenamer(names: string): (old: string) => string {
  const known = new Map<string, string>();
  return (old) => {
    const name = known.get(old) ?? names[known.size] ?? old;
    known.set(old, name);
    return name;
  };
}

export function shortenNames(scenario: Scenario): Scenario {
  assertStoreScenario(scenario);
  // The keys that a listing or watch selects depend on their names.
  const hasStreams = scenario.clients.some(({ operations }) =>
    operations.some(({ operation }) => isStream(operation)),
  );
  const renameKey = createRenamer(hasStreams ? '' : 'xyz');
  const renameValue = createRenamer(NAMES);
  const renameAll = (values: Values): Values =>
    Object.fromEntries(
      Object.entries(values).map(([name, text]) => [
        renameKey(name),
        text === null ? null : renameValue(text),
      ]),
    );
  const rename = (operation: StoreOperation): StoreOperation => {
    if (isStream(operation)) return operation;
    if (operation.kind === 'commit') {
      return { ...operation, if: renameAll(operation.if), set: renameAll(operation.set) };
    }
    const texts = argumentsOf(operation).values();
    return buildOperation(operation.kind, renameKey(operation.key), () => {
      const text = texts.next().value ?? null;
      return text === null ? null : renameValue(text);
    });
  };
  const clients = scenario.clients.map((plan) => ({
    ...plan,
    operations: plan.operations.map((planned) => ({
      ...planned,
      operation: rename(planned.operation),
    })),
  }));
  return { ...scenario, clients };
}
