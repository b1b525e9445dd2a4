// Types with which a system declares its operations and its sequential model.

import type { Model } from 'linlab/porcupine';
import type { Operation } from '../scenario/scenario.ts';

export type { Operation };

/** A sequential model, either built into porcupine-ts or user-defined. */
export type AnyModel = Model<unknown, Operation, unknown>;

/** Stands in for the model of a definition that has none. It accepts every result. */
export const NO_MODEL: AnyModel = { name: 'none', init: () => null, step: () => null };

/** Identifies the arguments of a write operation that hold the new value and the expected value. */
export interface ValueArguments {
  /** The argument whose value the operation writes. */
  readonly written?: string | undefined;
  /**
   * For a conditional write such as compare-and-set, the argument that holds the expected current
   * value.
   */
  readonly expected?: string | undefined;
}

/** Generates, shrinks and validates a system's operations. */
export interface Operations {
  readonly kinds: readonly string[];
  /**
   * The kinds that replace a key's value with a unique one. A case may overlap a dozen such
   * operations, so the model must check them efficiently. Default: none.
   */
  readonly overwritingKinds?: readonly string[];
  /** The kinds that add a unique value to a key's value, under the same condition. Default: none. */
  readonly appendingKinds?: readonly string[];
  /** Whether an argument may stand for the result of an earlier operation. Default: `false`. */
  readonly hasWorkflows?: boolean;
  /**
   * Generates an operation deterministically from the arguments. `nth` is its index in the
   * scenario.
   */
  draw(kind: string, seed: number, nth: number): Operation;
  /**
   * Names the arguments that hold an operation's written and expected values, so that generated
   * conditional writes can expect values that other operations write.
   */
  valueArguments?(kind: string): ValueArguments;
  /**
   * Returns whether an operation of `kind` may be given the `key` of `other`. A unique key, such as an
   * idempotency key, is never shared. Default: always.
   */
  mayShareKey?(kind: string, other: Operation): boolean;
  /** Returns shrink candidates for an operation, simplest first. */
  simpler(operation: Operation): Iterable<Operation>;
  /**
   * Validates an operation read from a file. Returns an error message without a final period, or
   * null if the operation is valid.
   */
  problemWith(operation: Operation): string | null;
  /**
   * Returns whether the operation has no side effects, so that a call without a response can be
   * ignored.
   */
  isReadOnly(operation: Operation): boolean;
}

export const readKindsOf = (operations: Operations): string[] =>
  operations.kinds.filter((kind) => operations.isReadOnly(operations.draw(kind, 0, 0)));
