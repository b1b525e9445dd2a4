// Generic access to an operation's arguments (its fields other than `kind` and `key`), for
// encoding, measuring and comparing operations.

import type { SingleKeyOperation } from './operation.ts';
import type { OperationField, KvKind } from './operation-descriptor.ts';
import { OPERATION_KINDS, OPERATIONS } from './operations.ts';

type NamedField = readonly [name: string, field: OperationField];

const FIELDS = Object.fromEntries(
  OPERATION_KINDS.map((kind) => [kind, Object.entries<OperationField>(OPERATIONS[kind].fields)]),
) as unknown as Readonly<Record<KvKind, readonly NamedField[]>>;

/** Returns the named fields of an operation kind, in encoding order. */
export const fieldsOf = (kind: KvKind): readonly NamedField[] => FIELDS[kind];

export function argumentOf(operation: SingleKeyOperation, name: string): string | null {
  return (operation as unknown as Readonly<Record<string, string | null>>)[name] ?? null;
}

/** Returns an operation's arguments, excluding its key. */
export function argumentsOf(operation: SingleKeyOperation): (string | null)[] {
  return FIELDS[operation.kind].map(([name]) => argumentOf(operation, name));
}

/** Returns the arguments that an operation may write to the store. */
export function valuesWrittenBy(operation: SingleKeyOperation): string[] {
  return FIELDS[operation.kind].flatMap(([name, { role }]) =>
    role === 'written' ? (argumentOf(operation, name) ?? []) : [],
  );
}

/** Returns the total length of an operation's arguments, in UTF-16 code units. */
export function argumentUnits(operation: SingleKeyOperation): number {
  let units = 0;
  for (const [name] of FIELDS[operation.kind]) units += argumentOf(operation, name)?.length ?? 0;
  return units;
}

/** Builds an operation by calling `getArgument` for each field in encoding order. */
export function buildOperation(
  kind: KvKind,
  key: string,
  getArgument: (field: OperationField, name: string) => string | null,
): SingleKeyOperation {
  // V8 reserves in-object space for the fields of an object that starts empty. This saves memory,
  // because logs hold many operations.
  const operation: Record<string, string | null> = {};
  operation['kind'] = kind;
  operation['key'] = key;
  for (const [name, field] of FIELDS[kind]) operation[name] = getArgument(field, name);
  return operation as unknown as SingleKeyOperation;
}

export function sameOperation(left: SingleKeyOperation, right: SingleKeyOperation): boolean {
  if (left.kind !== right.kind || left.key !== right.key) return false;
  return FIELDS[left.kind].every(([name]) => argumentOf(left, name) === argumentOf(right, name));
}
