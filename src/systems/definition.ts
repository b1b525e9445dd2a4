// Types and helpers shared by the definitions of in-process objects and of servers.

import type { Arbitrary } from 'linlab/porcupine/race';
import type { Operation } from '../lab/run/operations.ts';
import type { Scenario } from '../lab/scenario/scenario.ts';

/** Maps each argument name to the fast-check arbitrary that generates its values. */
export type Arguments = Readonly<Record<string, Arbitrary<unknown>>>;

/**
 * The operations that clients can invoke. Maps each operation kind to the generators of its
 * arguments.
 */
export type OperationGenerators = Readonly<Record<string, Arguments>>;

type GeneratedValue<A> = A extends Arbitrary<infer Value> ? Value : never;

/**
 * A generated operation, as passed to `perform` and stored in scenario files and histories:
 * `{ kind: 'put', key: 'x', value: '1' }`.
 */
export type OperationOf<A extends OperationGenerators> = {
  [Kind in keyof A & string]: { readonly kind: Kind } & {
    readonly [Name in keyof A[Kind]]: GeneratedValue<A[Kind][Name]>;
  };
}[keyof A & string];

/**
 * The minimal model type needed to check at compile time that a model accepts the system's
 * operations.
 */
export interface ModelOf<Operation> {
  readonly name: string;
  init(): unknown;
  step(state: never, operation: Operation, result: never): unknown;
}

/** Options common to all system definitions. */
export interface Definition<A extends OperationGenerators> {
  /** The name to pass to `--system`. May contain letters, digits, `_`, `-` and `:`. */
  readonly name: string;
  /** A one-sentence description of the system. Default: the value of `name`. */
  readonly description?: string;
  /**
   * The verdict that campaigns should reach. Use `violation` for a system with a known bug.
   * Default: `linearizable`.
   */
  readonly expected?: 'linearizable' | 'violation';
  /**
   * The sequential model that results are checked against: a model from `linlab/porcupine`, or your
   * own.
   */
  readonly model: ModelOf<OperationOf<A>>;
  /** The operations that clients can invoke, with a fast-check arbitrary for each argument. */
  readonly operations: A;
  /**
   * After all faults have ended, a read and a write must succeed within this many milliseconds.
   * Default: up to 20 minutes of virtual time.
   */
  readonly progressWithinMs?: number;
  /**
   * Whether the system must recover: after the faults, reads and writes must succeed again. `false` turns
   * off no other check. Default: `true`.
   */
  readonly strict?: boolean;
}

/** A time limit for the recovery requires one, even with `strict: false`. */
export const mustRecover = (
  definition: {
    readonly strict?: boolean | undefined;
    readonly progressWithinMs?: number | undefined;
  },
  { progressWithinMs }: Pick<Scenario, 'progressWithinMs'>,
): boolean =>
  definition.strict !== false || (progressWithinMs ?? definition.progressWithinMs) !== undefined;

/**
 * Throw this from `perform` if an operation certainly had no effect and must not be sent again, as
 * when its transaction was rolled back.
 */
export class Aborted extends Error {
  override readonly name = 'Aborted';
}

/** Recognizes the errors by name, because the adapter may import a different copy of linlab. */
export const isRefusal = (error: unknown): error is Error =>
  error instanceof Error && (error.name === 'Refused' || error.name === 'Aborted');

/** Formats an operation as a call, such as `put("x", "1.")`. */
export function formatOperationCall({ kind, ...args }: Operation): string {
  const values = Object.values(args).map((value) => JSON.stringify(value));
  return `${kind}(${values.join(', ')})`;
}
