// The wording of the operations of the key-value model: get, put, append, cas and delete.

import type { KvInput } from 'linlab/porcupine';
import type { Operation } from '../scenario/scenario.ts';

/** Formats keys and values for display. */
export interface KvFormatter {
  key(key: string): string;
  value(value: string | null): string;
}

interface KvWording<Input extends KvInput = KvInput> {
  /** The arguments other than the key. */
  readonly fields: readonly string[];
  /** `value` is a string or null, `whether` is a success flag, and `nothing` is not checked. */
  readonly resultType: 'value' | 'whether' | 'nothing';
  /** Describes the request, for example `put x = "1"`. */
  describe(operation: Input, formatter: KvFormatter): string;
  /** Describes a completed operation after the client's name, for example `wrote x = "1"`. */
  describeCompleted(operation: Input, output: unknown, formatter: KvFormatter): string;
}

const WORDINGS: { [Kind in KvInput['kind']]: KvWording<KvInput & { kind: Kind }> } = {
  get: {
    fields: [],
    resultType: 'value',
    describe: ({ key }, show) => `get ${show.key(key)}`,
    describeCompleted: ({ key }, output, show) =>
      `read ${show.key(key)} and got ${output === null ? 'no value' : show.value(String(output))}`,
  },
  put: {
    fields: ['value'],
    resultType: 'nothing',
    describe: ({ key, value }, show) => `put ${show.key(key)} = ${show.value(value)}`,
    describeCompleted: ({ key, value }, _, show) => `wrote ${show.key(key)} = ${show.value(value)}`,
  },
  append: {
    fields: ['value'],
    resultType: 'nothing',
    describe: ({ key, value }, show) => `append ${show.value(value)} to ${show.key(key)}`,
    describeCompleted: ({ key, value }, _, show) =>
      `appended ${show.value(value)} to ${show.key(key)}`,
  },
  cas: {
    fields: ['from', 'to'],
    resultType: 'whether',
    describe: ({ key, from, to }, show) =>
      `cas ${show.key(key)} from ${show.value(from)} to ${show.value(to)}`,
    describeCompleted: ({ key, from, to }, output, show) => {
      const change = `${show.key(key)} from ${show.value(from)} to ${show.value(to)}`;
      if (output === true) return `changed ${change}`;
      return `failed to change ${change} because the store reported that the value was not ${show.value(from)}`;
    },
  },
  delete: {
    fields: [],
    resultType: 'nothing',
    describe: ({ key }, show) => `delete ${show.key(key)}`,
    describeCompleted: ({ key }, _, show) => `deleted ${show.key(key)}`,
  },
};

export const KV_KINDS: readonly string[] = Object.keys(WORDINGS);

export const kvWordingOf = ({ kind }: KvInput): KvWording => WORDINGS[kind];

/** Returns whether an operation is a well-formed key-value operation. */
export function isKvOperation(operation: Operation): operation is KvInput {
  if (!Object.hasOwn(WORDINGS, operation.kind)) return false;
  const { fields } = WORDINGS[operation.kind as KvInput['kind']];
  return ['key', ...fields].every(
    (name) => typeof operation[name] === 'string' || (name === 'from' && operation[name] === null),
  );
}
