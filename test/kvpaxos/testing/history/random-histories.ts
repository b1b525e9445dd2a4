// Generates short client histories with every kind of operation, from a reference store that shares
// no code with the model. Few keys and values make the operations conflict.

import fc from 'fast-check';
import type { RunOutcome } from '../../../../src/lab/run/outcome.ts';
import { DEFAULT_SETTINGS } from '../../../../src/kvpaxos/protocol/settings.ts';
import type { RunContext } from '../../../../src/kvpaxos/testing/history/check.ts';
import type { ModelInput } from '../../../../src/kvpaxos/testing/history/operations.ts';

type Values = Readonly<Record<string, string | null>>;
type Entries = readonly (readonly [key: string, value: string | null])[];

/** The choices for one operation. A list of drafts is in the order of their effects. */
export interface Draft {
  readonly input: ModelInput;
  readonly client: number;
  /** The time since the previous effect. */
  readonly gapMs: number;
  /** The time from the call to the effect, and from the effect to the response. */
  readonly beforeMs: number;
  readonly afterMs: number;
  /** The keys that expire just before the effect, if their TTL has passed. */
  readonly expiring: readonly string[];
  /** A `terse` commit reports no values if it fails. A `lost` operation has no effect. */
  readonly outcome: 'answered' | 'terse' | 'unanswered' | 'lost';
  /** The store's mistake in executing the operation. */
  readonly mistake: 'none' | 'stale' | 'forgotten' | 'reordered' | 'expiry';
}

const KEYS = ['x', 'xy', 'z'];
const CLIENTS = 2;
const TTL_MS = 5;
/** A key must be gone this long after its write. */
const LIFETIME_MS_MAX = 100;

export const CONTEXT: RunContext = {
  clientOf: (process) => process % CLIENTS,
  clocks: { cluster: {}, settings: DEFAULT_SETTINGS, terms: 1, lastTermMs: 0, toleranceMs: 0 },
};

const key = fc.constantFrom(...KEYS);
const value = fc.constantFrom('a', 'b', '');
const valueOrNull = fc.constantFrom(null, 'a', 'b');
const values = fc.dictionary(key, valueOrNull, { maxKeys: 2, noNullPrototype: true });
const prefix = fc.constantFrom('', 'x', 'unused');
const kind = <const K>(name: K): fc.Arbitrary<K> => fc.constant(name);

const get = fc.record({ kind: kind('get'), key });
const commit = fc.record({ kind: kind('commit'), if: values, set: values });

const anyInput: fc.Arbitrary<ModelInput> = fc.oneof(
  get,
  fc.record({ kind: kind('put'), key, value }),
  fc.record({ kind: kind('append'), key, value }),
  fc.record({ kind: kind('delete'), key }),
  fc.record({ kind: kind('cas'), key, from: valueOrNull, to: value }),
  commit,
  fc.record({ kind: kind('commit'), if: kind({}), set: values }),
  fc.record({ kind: kind('commit'), if: kind({}), set: values, ttlMs: kind(TTL_MS) }),
  fc.record({ kind: kind('list-entries'), prefix, from: key, to: key }, { requiredKeys: ['kind'] }),
  fc.record({ kind: kind('watch-keys'), prefix, forMs: kind(1) }),
);

/** A lease on two keys, and the commits whose effect on the third key depends on its expiry. */
const LEASE: ModelInput = { kind: 'commit', if: {}, set: { x: 'a', xy: 'a' }, ttlMs: TTL_MS };
const guardedCommit: fc.Arbitrary<ModelInput> = fc.record({
  kind: kind('commit'),
  if: fc.constantFrom<Values>({ x: null }, { x: 'a', xy: 'a' }, { x: null, xy: 'a' }),
  set: fc.record({ z: value }),
});

const draftOf = (input: fc.Arbitrary<ModelInput>): fc.Arbitrary<Draft> =>
  fc.record({
    input,
    client: fc.nat(CLIENTS - 1),
    gapMs: fc.constantFrom(10, 10, 10, 10, 10, 1, 1, 200),
    beforeMs: fc.constantFrom(0, 0, 15, 35),
    afterMs: fc.constantFrom(0, 0, 15, 35),
    expiring: fc.subarray(KEYS, { maxLength: 2 }),
    outcome: fc.constantFrom('answered', 'answered', 'terse', 'terse', 'unanswered', 'lost'),
    mistake: fc.constantFrom('none', 'stale', 'forgotten', 'reordered', 'expiry'),
  });

const draftsOf = (
  input: fc.Arbitrary<ModelInput>,
  minLength: number,
  maxLength: number,
): fc.Arbitrary<Draft[]> => fc.array(draftOf(input), { minLength, maxLength, size: 'max' });

/** Every history ends with reads, which expose the effects of the earlier operations. */
export const drafts: fc.Arbitrary<Draft[]> = fc
  .oneof(
    fc.tuple(draftsOf(anyInput, 0, 9), draftsOf(get, 1, 3)),
    fc.tuple(
      draftsOf(fc.constant(LEASE), 1, 1),
      draftsOf(fc.oneof(guardedCommit, anyInput), 1, 3),
      draftsOf(get, 2, 5),
    ),
  )
  .map((parts) => parts.flat());

/** Returns the result and the writes of an operation other than a watch. */
function execute(store: Values, { input: call, outcome }: Draft): [unknown, Values] {
  const read = (name: string): string | null => store[name] ?? null;
  switch (call.kind) {
    case 'get':
      return [read(call.key), {}];
    case 'put':
      return [null, { [call.key]: call.value }];
    case 'append':
      return [null, { [call.key]: (read(call.key) ?? '') + call.value }];
    case 'delete':
      return [null, { [call.key]: null }];
    case 'cas':
      return read(call.key) === call.from ? [true, { [call.key]: call.to }] : [false, {}];
    case 'commit': {
      const compared = Object.keys(call.if);
      if (compared.every((name) => read(name) === call.if[name])) return [true, call.set];
      if (outcome === 'terse') return [false, {}];
      return [Object.fromEntries(compared.map((name) => [name, read(name)])), {}];
    }
    case 'list-entries':
    case 'watch-keys': {
      const { from = '', to = '~' } = call.kind === 'list-entries' ? call : {};
      const entries = entriesOf(store, call.prefix ?? '');
      return [entries.filter(([name, text]) => text !== null && name >= from && name < to), {}];
    }
  }
}

function entriesOf(entries: Values, start: string): Entries {
  const names = KEYS.filter((name) => name in entries && name.startsWith(start));
  return names.map((name) => [name, entries[name] ?? null]);
}

interface LogEntry {
  readonly atMs: number;
  readonly writes: Values;
}

const storeAfter = (log: readonly LogEntry[]): Values =>
  Object.fromEntries(log.flatMap(({ writes }) => Object.entries(writes)));

interface Execution {
  readonly draft: Draft;
  readonly fromMs: number;
  readonly toMs: number;
  readonly revision: number;
  readonly result: unknown;
}

/** Executes the drafts in order. */
function executeAll(all: readonly Draft[]): { executions: Execution[]; log: LogEntry[] } {
  const log: LogEntry[] = [];
  const ttlStarts = new Map<string, number>();
  const lastCalls = new Map<number, number>();
  let atMs = 50;
  const write = (writes: Values, hasTtl: boolean): void => {
    for (const name of Object.keys(writes)) {
      if (hasTtl && writes[name] !== null) ttlStarts.set(name, atMs);
      else ttlStarts.delete(name);
    }
    if (Object.keys(writes).length > 0) log.push({ atMs, writes });
  };
  const executions = all.map((each): Execution => {
    const { mistake, expiring, client } = each;
    atMs += each.gapMs;
    const expired = [...ttlStarts].filter(([name, startMs]) => {
      if (mistake === 'expiry') return expiring.includes(name);
      return atMs - startMs >= (expiring.includes(name) ? TTL_MS : LIFETIME_MS_MAX);
    });
    write(Object.fromEntries(expired.map(([name]) => [name, null])), false);
    const revision = log.length;
    const store = storeAfter(mistake === 'stale' ? log.slice(0, -1) : log);
    const [result, writes] = execute(store, each);
    if (each.outcome !== 'lost' && mistake !== 'forgotten') write(writes, 'ttlMs' in each.input);
    const earliestMs = mistake === 'reordered' ? 0 : (lastCalls.get(client) ?? 0);
    const fromMs = Math.max(atMs - each.beforeMs, earliestMs);
    lastCalls.set(client, fromMs);
    return { draft: each, fromMs, toMs: atMs + each.afterMs, revision, result };
  });
  return { executions, log };
}

/**
 * A watch reports its initial state, and then the changes before it returns. The history may order a call
 * in the same millisecond after the response.
 */
function outputOf(execution: Execution, log: readonly LogEntry[]): unknown {
  const { input: call } = execution.draft;
  const { revision, result, toMs } = execution;
  if (call.kind !== 'watch-keys') return result;
  const changes = log.flatMap(({ atMs, writes }, index) => {
    const entries = entriesOf(writes, call.prefix);
    const isReported = index >= revision && atMs < toMs && entries.length > 0;
    return isReported ? [{ kind: 'change', revision: index + 1, entries }] : [];
  });
  return { after: null, events: [{ kind: 'state', revision, entries: result }, ...changes] };
}

/** Returns the history that the clients see. It is valid if no draft has a mistake. */
export function historyOf(all: readonly Draft[]): RunOutcome['history'] {
  const { executions, log } = executeAll(all);
  const events = executions.flatMap((execution, index) => {
    const { input: call, client, outcome } = execution.draft;
    const process = index * CLIENTS + client;
    const isAnswered = outcome === 'answered' || outcome === 'terse';
    const response = isAnswered
      ? { type: 'ok', output: outputOf(execution, log) }
      : { type: 'info' };
    return [
      { process, type: 'invoke', time: execution.fromMs, input: call },
      { process, time: execution.toMs, ...response },
    ];
  });
  return events.toSorted((left, right) => left.time - right.time) as RunOutcome['history'];
}
