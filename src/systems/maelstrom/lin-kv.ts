// The lin-kv workload: a linearizable key-value store. Keys and values are numbers in Maelstrom
// messages and strings in the model.

import { kvModel } from 'linlab/porcupine';
import fc from 'fast-check';
import type { Arbitrary } from '../../lab/generate/draw.ts';
import type { AnyModel, Operation, ValueArguments } from '../../lab/run/operations.ts';
import { formatJson } from './json.ts';
import { KeyPool } from './keys.ts';
import { createWorkloadOperations } from './operations.ts';
import { ERROR } from './services.ts';
import type { Settings } from './settings.ts';
import type { Workload } from './workload.ts';

/** Short histories per key keep the linearizability check fast. */
const WRITES_PER_KEY = 32;

/** No operation writes a value this large. */
const NEVER_WRITTEN = '1000000';

const VALUE_ARGUMENTS: Readonly<Record<string, ValueArguments>> = {
  put: { written: 'value' },
  cas: { written: 'to', expected: 'from' },
};

/**
 * Converts a value returned by a node to the model's string form. The value need not be a number.
 */
const textOf = (value: unknown): string | null => {
  if (value === null || typeof value === 'string') return value;
  return formatJson(value);
};

const numberOf = (text: unknown): number => Number(text);

const keysBelow = (count: Settings['keyCount']): Arbitrary<string> =>
  fc.nat((count ?? 2) - 1).map(String);

export const linKv = ({ keyCount, latencyMs }: Settings): Workload => ({
  model: kvModel as unknown as AnyModel,
  operations: {
    ...createWorkloadOperations({
      get: () => keysBelow(keyCount).map((key) => ({ key })),
      // Each value is written only once, so that each value read can be traced to one write.
      put: (nth) => keysBelow(keyCount).map((key) => ({ key, value: String(nth) })),
      cas: (nth) =>
        keysBelow(keyCount).map((key) => ({ key, from: NEVER_WRITTEN, to: String(nth) })),
    }),
    overwritingKinds: ['put'],
    valueArguments: (kind) => VALUE_ARGUMENTS[kind] ?? {},
  },
  request({ kind, key, value, from, to }) {
    switch (kind) {
      case 'get':
        return { type: 'read', key: numberOf(key) };
      case 'put':
        return { type: 'write', key: numberOf(key), value: numberOf(value) };
      default:
        return { type: 'cas', key: numberOf(key), from: numberOf(from), to: numberOf(to) };
    }
  },
  parseReply({ kind }, reply) {
    if (kind === 'get') return 'value' in reply ? textOf(reply.value) : undefined;
    return kind === 'cas' ? true : null;
  },
  errors({ kind }) {
    if (kind === 'get') return { [ERROR.noKey]: null };
    return kind === 'cas' ? { [ERROR.noKey]: false, [ERROR.precondition]: false } : {};
  },
  finalReads(operations: readonly Operation[]) {
    return [...new Set(operations.map(({ key }) => key))].map((key) => ({ kind: 'get', key }));
  },
  timeoutMs: Math.max(1000, 10 * (latencyMs ?? 0)),
  assignKeys() {
    const pool = new KeyPool(keyCount ?? 2, WRITES_PER_KEY);
    return (operation) => ({
      ...operation,
      key: String(pool.use(operation.key, operation.kind !== 'get')),
    });
  },
  toJepsen({ kind, key, value, from, to }, output) {
    if (kind === 'put') return ['write', [numberOf(key), numberOf(value)]];
    if (kind === 'cas') return ['cas', [numberOf(key), [numberOf(from), numberOf(to)]]];
    const isNumber = typeof output === 'string' && /^-?\d+$/.test(output);
    return ['read', [numberOf(key), isNumber ? numberOf(output) : output]];
  },
});
