// The descriptor type that defines how one kind of operation is encoded, executed and generated.

import type { SingleKeyOperation, KvResult } from './operation.ts';

export type KvKind = SingleKeyOperation['kind'];

/** The operation type with the given `kind`. */
export type OperationOfKind<Kind extends KvKind> = Extract<
  SingleKeyOperation,
  { readonly kind: Kind }
>;

/**
 * The interface through which an operation reads and writes keys. Null means that the key is
 * absent.
 */
export interface KvAccessor {
  get(key: string): string | null;
  set(key: string, value: string | null): void;
}

/** Decides whether a compare-and-set that expects `from` succeeds. */
export type CasRule = (current: string | null, from: string | null) => boolean;

/** The rules and limits that apply when an operation executes. */
export interface ApplyOptions {
  readonly casHolds: CasRule;
  /**
   * The maximum length of a value after an append, in code units. Request size limits bound only
   * the appended text, not the result.
   */
  readonly grownUnitsMax: number;
}

/** A string argument of an operation, other than its key. */
export interface OperationField {
  /**
   * Whether the argument is written to the key or compared with its value. An expected value of
   * null matches an absent key.
   */
  readonly role: 'written' | 'expected';
  /** The field's description in the scenario file schema. */
  readonly description: string;
}

/** The inputs from which the generator and the shrinker build an operation. */
export interface OperationParts {
  readonly key: string;
  readonly value: string;
  /** The value that a conditional operation expects the key to have. */
  readonly expected: string | null;
}

/** Formats keys and values for display. */
export interface KvFormatter {
  key(key: string): string;
  value(value: string | null): string;
}

export interface OperationDescriptor<Kind extends KvKind> {
  /**
   * The code that identifies this kind in messages and on disk. Never reuse a code for another
   * kind.
   */
  readonly code: number;
  /** The operation's arguments, in encoding order. */
  readonly fields: {
    readonly [Name in Exclude<keyof OperationOfKind<Kind>, 'kind' | 'key'>]: OperationField;
  };
  /**
   * The type of result: `value` is a string or null, `whether` is a success flag, and `nothing` is
   * a null that is not checked.
   */
  readonly resultType: 'value' | 'whether' | 'nothing';
  /**
   * Set if the operation can lengthen a value. It then returns false instead of null when the value
   * would exceed the size limit.
   */
  readonly grows?: true;
  apply(store: KvAccessor, operation: OperationOfKind<Kind>, options: ApplyOptions): KvResult;
  make(parts: OperationParts): OperationOfKind<Kind>;
  /** Set if the operation replaces the key's whole value. */
  readonly overwrites?: true;
}

export type OperationDescriptors = { readonly [Kind in KvKind]: OperationDescriptor<Kind> };
