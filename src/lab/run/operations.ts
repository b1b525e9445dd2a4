// What clients of a system under test can ask, and by what their answers are judged. A key-value store needs none
// of it: without it, operations and answers are those of a key-value store.

import type { Model } from 'linlab/porcupine';

/** A kind, and arguments by name. Plain data: it stands in scenario files and in histories. */
export interface Operation {
  readonly kind: string;
  readonly [argument: string]: unknown;
}

/** A sequential model of porcupine-ts, or of the user's own. */
export type AnyModel = Model<unknown, Operation, unknown>;

/** Names the arguments of an operation that carry unique values. */
export interface ValueArguments {
  /** The argument whose value the operation writes. */
  readonly written?: string | undefined;
  /** The argument whose value must be stored already for the write to happen. */
  readonly expected?: string | undefined;
}

/** All that the lab has to know of a system's operations. */
export interface Operations {
  readonly kinds: readonly string[];
  /** An operation of a kind. The same for the same numbers; `nth` is its place in the scenario. */
  draw(kind: string, seed: number, nth: number): Operation;
  /** Lets the generator relate conditional writes to the other writes of a scenario. */
  valueArguments?(kind: string): ValueArguments;
  /** Others to try in its place, the simplest first. */
  simpler(operation: Operation): Iterable<Operation>;
  /** Why something that a file holds is none of them, a sentence without an end; null where it is one. */
  problemWith(operation: Operation): string | null;
  /** Whether it changes nothing, so that one without an answer may be taken for never asked. */
  isReadOnly(operation: Operation): boolean;
}
