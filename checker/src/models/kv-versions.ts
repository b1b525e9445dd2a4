/**
 * Models a key-value store whose responses include the key's version. Versions reveal the order of
 * all writes, including deletes, so a history of completed operations can be decided without a
 * search.
 */

import { assertKnownOptions } from '../base/option-names.ts';
import { classifyVersions } from '../explain/classify/kv-versions.ts';
import { ILLEGAL, UNKNOWN } from '../model.ts';
import type { Model } from '../model.ts';
import { withMonitor } from '../monitors/attach-monitor.ts';
import { versionsMonitor } from '../monitors/kv-versions.ts';
import type { KvInput, KvOutput, Versioned, VersionedOutput } from './kv-operations.ts';
import { createValueCanonicalizer } from './kv-unobserved.ts';

export type { Versioned, VersionedOutput } from './kv-operations.ts';

/** The type of the model that `versionedKv` creates. */
export type VersionedKvModel = Model<Versioned, KvInput, VersionedOutput>;

/**
 * Creates a model of a versioned key-value store. Every key starts at version 0 with the value
 * `initial`, where null means absent. Each `put`, `append`, `delete` and successful `cas`
 * increments the version, even if the value stays the same.
 */
export function versionedKv(options: { readonly initial: string | null }): VersionedKvModel {
  assertKnownOptions('versionedKv', options, ['initial']);
  return withMonitor(
    {
      name: 'versioned-kv',
      init: () => ({ value: options.initial, version: 0 }),
      step,
      partition: (input) => input.key,
      equal: (a, b) => a.version === b.version && a.value === b.value,
      hash: ({ value, version }) => `${version} ${value ?? 'absent'}`,
      isReadOnly: (input, output) =>
        input.kind === 'get' ||
        (input.kind === 'cas' &&
          output !== undefined &&
          output !== UNKNOWN &&
          output.value === false),
      classify: classifyVersions,
      describeOperation,
      describeState: ({ value, version }) => `${formatValue(value)} at version ${version}`,
    },
    {
      ...versionsMonitor(options.initial),
      standIn(operations) {
        const canonicalize = createValueCanonicalizer(operations);
        return ({ value, version }: Versioned) => ({ value: canonicalize(value), version });
      },
    },
  );
}

function step(
  state: Versioned,
  input: KvInput,
  output: VersionedOutput | typeof UNKNOWN,
): Versioned | typeof ILLEGAL {
  const next = applyOperation(state, input);
  if (output === UNKNOWN) return next;
  if (output.version !== next.version) return ILLEGAL;
  const expected = expectedResult(state, input);
  return expected === undefined || output.value === expected ? next : ILLEGAL;
}

function applyOperation(state: Versioned, input: KvInput): Versioned {
  const version = state.version + 1;
  switch (input.kind) {
    case 'get':
      return state;
    case 'put':
      return { value: input.value, version };
    case 'append':
      return { value: (state.value ?? '') + input.value, version };
    case 'delete':
      return { value: null, version };
    case 'cas':
      return state.value === input.from ? { value: input.to, version } : state;
  }
}

/**
 * Returns the expected result of a `get` or `cas`. Returns undefined for other operations, whose
 * results are not checked.
 */
function expectedResult({ value }: Versioned, input: KvInput): KvOutput | undefined {
  if (input.kind === 'get') return value;
  return input.kind === 'cas' ? value === input.from : undefined;
}

function describeOperation(input: KvInput, output: VersionedOutput | typeof UNKNOWN): string {
  const version = output === UNKNOWN ? '?' : `version ${output.version}`;
  const result = output === UNKNOWN ? '?' : output.value;
  switch (input.kind) {
    case 'get':
      return `get ${input.key} -> ${output === UNKNOWN ? '?' : formatValue(result)} at ${version}`;
    case 'put':
    case 'append':
      return `${input.kind} ${input.key} ${formatValue(input.value)} -> ${version}`;
    case 'delete':
      return `delete ${input.key} -> ${version}`;
    case 'cas':
      return `cas ${input.key} ${formatValue(input.from)} ${formatValue(input.to)} -> ${String(result)} at ${version}`;
  }
}

function formatValue(value: KvOutput): string {
  return value === null ? 'absent' : JSON.stringify(value);
}
