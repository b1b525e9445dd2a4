// What operations bring besides their keys, whatever their kind: for who writes them, measures them or
// compares them.

import type { KvOperation } from './operation.ts';
import type { Field, KvKind } from './operation-descriptor.ts';
import { OPERATION_KINDS, OPERATIONS } from './operations.ts';

type Named = readonly [name: string, field: Field];

const FIELDS = Object.fromEntries(
  OPERATION_KINDS.map((kind) => [kind, Object.entries<Field>(OPERATIONS[kind].fields)]),
) as unknown as Readonly<Record<KvKind, readonly Named[]>>;

/** The fields of a kind by name, in the order in which they are written. */
export const fieldsOf = (kind: KvKind): readonly Named[] => FIELDS[kind];

export function textIn(operation: KvOperation, name: string): string | null {
  return (operation as unknown as Readonly<Record<string, string | null>>)[name] ?? null;
}

/** All that an operation brings besides its key. */
export function textsOf(operation: KvOperation): (string | null)[] {
  return FIELDS[operation.kind].map(([name]) => textIn(operation, name));
}

/** What may become a value. */
export function writtenBy(operation: KvOperation): string[] {
  return FIELDS[operation.kind].flatMap(([name, { is }]) =>
    is === 'written' ? (textIn(operation, name) ?? []) : [],
  );
}

/** How long it all is, in code units. */
export function unitsIn(operation: KvOperation): number {
  let units = 0;
  for (const [name] of FIELDS[operation.kind]) units += textIn(operation, name)?.length ?? 0;
  return units;
}

/** An operation of a kind, each text as `textFor` has it, asked in the order in which they are written. */
export function operationWith(
  kind: KvKind,
  key: string,
  textFor: (field: Field, name: string) => string | null,
): KvOperation {
  // An object that begins empty has room for its fields in itself, and logs keep many.
  const operation: Record<string, string | null> = {};
  operation['kind'] = kind;
  operation['key'] = key;
  for (const [name, field] of FIELDS[kind]) operation[name] = textFor(field, name);
  return operation as unknown as KvOperation;
}

export function sameOperation(left: KvOperation, right: KvOperation): boolean {
  if (left.kind !== right.kind || left.key !== right.key) return false;
  return FIELDS[left.kind].every(([name]) => textIn(left, name) === textIn(right, name));
}
