// Types for defining an in-process object as a system under test.

import type { Slow } from 'linlab/porcupine/race';
import type { FaultKind } from '../../lab/faults/fault.ts';
import type { Operation } from '../../lab/run/operations.ts';
import type { OperationGenerators, Definition, OperationOf } from '../definition.ts';
import type { Condition, StateCheckOptions } from '../shared/state-checks.ts';

/** The helpers passed to the `open` function of an object definition. */
export interface Tools {
  /**
   * Puts a dependency behind a simulated network that delays its requests and responses. Wrap every
   * asynchronous dependency of the object.
   */
  readonly slow: Slow;
}

/** The faults that can be injected into dependencies wrapped in `slow`. */
export const OBJECT_FAULTS = ['crash', 'pause'] as const satisfies readonly FaultKind[];

export type ObjectFault = (typeof OBJECT_FAULTS)[number];

/**
 * Defines a system under test that is an asynchronous object, run in this process in virtual time.
 */
export interface ObjectDefinition<
  A extends OperationGenerators,
  T extends object,
  State = unknown,
> extends Definition<A> {
  /** Creates a fresh object for every run. */
  readonly open: (tools: Tools) => T | Promise<T>;
  /**
   * Performs an operation on the object and returns the result. Throwing `Refused` means that the
   * operation had no effect. Any other error makes the outcome indeterminate. Default: calls the
   * method named after the operation, with the arguments in the order declared in `operations`.
   */
  readonly perform?: (object: T, operation: OperationOf<A>) => unknown;
  /**
   * The faults that the object should tolerate. With `crash`, its dependencies go down and later
   * restart. With `pause`, they temporarily stop responding. Default: `[]`.
   */
  readonly faults?: readonly ObjectFault[];
  /**
   * Returns the data that `invariants` and `sometimes` examine and that reports show. It is called
   * after every event, and must not call a dependency through `slow()`. Default: none.
   */
  readonly state?: (object: T) => State;
  /**
   * Named conditions that must hold after every event. Each returns false or fails an assertion to
   * report a violation. `previous` is undefined at the first check. Default: none.
   */
  readonly invariants?: Readonly<
    Record<string, Condition<[state: State, previous: State | undefined]>>
  >;
  /**
   * Named conditions (coverage points) that must hold at some time during a campaign, which is
   * inconclusive otherwise. Generated faults can start when one becomes true. Default: none.
   */
  readonly sometimes?: Readonly<
    Record<string, (state: State, previous: State | undefined) => boolean>
  >;
}

/**
 * An object definition with its type parameters erased. The types are checked where the system is
 * defined.
 */
export interface AnyObject extends StateCheckOptions<[state: unknown, previous: unknown]> {
  readonly strict?: boolean | undefined;
  readonly progressWithinMs?: number | undefined;
  readonly state?: ((object: unknown) => unknown) | undefined;
  open(tools: Tools): unknown;
  perform(object: unknown, operation: Operation): unknown;
  readonly faults: readonly ObjectFault[];
}
