// The descriptors of the store's single-key operations.

import type { SingleKeyOperation } from './operation.ts';
import type {
  CasRule,
  OperationField,
  KvKind,
  OperationDescriptor,
  OperationDescriptors,
} from './operation-descriptor.ts';

const VALUE: OperationField = {
  role: 'written',
  description: 'Any string. An empty string differs from an absent key.',
};

/**
 * The descriptors in display order. Add new kinds at the end, because the generator assigns weights
 * by position.
 */
export const OPERATIONS: OperationDescriptors = {
  get: {
    code: 0,
    fields: {},
    resultType: 'value',
    apply: (store, { key }) => store.get(key),
    make: ({ key }) => ({ kind: 'get', key }),
  },
  put: {
    code: 1,
    fields: { value: VALUE },
    resultType: 'nothing',
    apply: (store, { key, value }) => {
      store.set(key, value);
      return null;
    },
    make: ({ key, value }) => ({ kind: 'put', key, value }),
    overwrites: true,
  },
  append: {
    code: 2,
    fields: { value: VALUE },
    resultType: 'nothing',
    grows: true,
    apply: (store, { key, value }, { grownUnitsMax }) => {
      const before = store.get(key) ?? '';
      if (before.length + value.length > grownUnitsMax) return false;
      store.set(key, before + value);
      return null;
    },
    make: ({ key, value }) => ({ kind: 'append', key, value }),
  },
  cas: {
    code: 4,
    fields: {
      from: {
        role: 'expected',
        description: 'Expected current value; null expects the key to be absent.',
      },
      to: { role: 'written', description: 'New value, if the current one is as expected.' },
    },
    resultType: 'whether',
    apply: (store, { key, from, to }, { casHolds }) => {
      const isMatch = casHolds(store.get(key), from);
      if (isMatch) store.set(key, to);
      return isMatch;
    },
    make: ({ key, value, expected }) => ({ kind: 'cas', key, from: expected, to: value }),
    overwrites: true,
  },
  delete: {
    code: 3,
    fields: {},
    resultType: 'nothing',
    apply: (store, { key }) => {
      store.set(key, null);
      return null;
    },
    make: ({ key }) => ({ kind: 'delete', key }),
  },
};

export const OPERATION_KINDS = Object.keys(OPERATIONS) as readonly KvKind[];

/**
 * The operation kinds ordered by wire code, starting at 0. Schemas list the kinds in this order.
 */
export const KINDS_BY_CODE: readonly KvKind[] = [...OPERATION_KINDS].sort(
  (left, right) => OPERATIONS[left].code - OPERATIONS[right].code,
);

export const matchesExpected: CasRule = (current, from) => current === from;

/** Returns the descriptor for an operation's kind. */
export function operationDescriptor({ kind }: SingleKeyOperation): OperationDescriptor<KvKind> {
  return OPERATIONS[kind];
}
