// The interface of a Maelstrom workload: how to build requests, parse responses and check the
// results.

import type { AnyModel, Operation, Operations } from '../../lab/run/operations.ts';
import type { CustomViolation } from '../../lab/run/custom-violation.ts';
import { ERROR } from './services.ts';
import type { Body } from './message.ts';
import type { ClientEvent } from '../shared/clients.ts';

/** The history of a run, with the context that a workload's checker needs. */
export interface RunHistory {
  readonly history: readonly ClientEvent[];
  /** Returns the name of the node that a client process sends its requests to. */
  readonly nodeOf: (process: number) => string;
  /** Returns whether a client process performs final reads, after all faults are healed. */
  readonly isFinalReader: (process: number) => boolean;
  /** Whether every node has answered all its final reads. */
  readonly hasFinalReads: boolean;
}

/** The memory of a client whose requests depend on earlier responses. */
export interface ClientState {
  /** Converts a planned operation to the one that the client invokes. */
  prepare(planned: Operation): Operation;
  /** Records a result. Returns true if repeating the planned operation may return more. */
  observe(operation: Operation, output: unknown): boolean;
}

export interface Workload {
  readonly operations: Operations;
  /** The sequential model. Workloads without a sequential specification use `acceptAllModel`. */
  readonly model: AnyModel;
  /** The property that a pass shows, if it is not linearizability, such as `unique IDs`. */
  readonly property?: string;
  readonly request: (operation: Operation) => Body;
  /**
   * Extracts the operation's result from a successful reply. Returns undefined if the reply is
   * malformed.
   */
  readonly parseReply: (operation: Operation, reply: Body) => unknown;
  /**
   * Maps the error codes that are valid outcomes, such as "key does not exist", to operation
   * results.
   */
  readonly errors?: (operation: Operation) => Readonly<Record<number, unknown>>;
  /**
   * Given a run's operations, returns the reads to send to each node after all faults are healed.
   */
  readonly finalReads: (operations: readonly Operation[]) => readonly Operation[];
  /**
   * Checks properties that the sequential model does not express. Returns the first violation, or
   * null.
   */
  readonly findViolation?: (run: RunHistory) => CustomViolation | null;
  /** Returns why the latest `findViolation` for this run reached no verdict, if it did not. */
  readonly undecidedReason?: (run: RunHistory) => string | undefined;
  /** Whether the nodes get time to converge before the final reads. Default: `false`. */
  readonly isEventual?: boolean;
  /** The timeout of a request. Default: 5 seconds. */
  readonly timeoutMs?: number;
  /** Returns a function that gives each generated operation its keys, in the planned order. */
  readonly assignKeys?: () => (operation: Operation) => Operation;
  readonly newClient?: () => ClientState;
  /** Returns how many milliseconds each value took to appear in all reads. */
  readonly stableLatencies?: (run: RunHistory) => number[];
  /**
   * Returns `:f` and `:value` of a Jepsen history entry. `output` is undefined unless the entry is
   * a successful response.
   */
  readonly toJepsen: (
    operation: Operation,
    output: unknown,
  ) => readonly [f: string, value: unknown];
  /** Builds a message that each node receives before the clients start. */
  readonly setupMessage?: (nodes: readonly string[]) => Body;
}

/** Error codes that guarantee that the operation has not taken effect and never will. */
const DEFINITE_ERRORS: ReadonlySet<unknown> = new Set([
  ...[ERROR.nodeNotFound, ERROR.notSupported, ERROR.unavailable, ERROR.malformed, ERROR.abort],
  ...[ERROR.noKey, ERROR.keyExists, ERROR.precondition, ERROR.conflict],
]);

export const isDefiniteError = ({ code }: Body): boolean => DEFINITE_ERRORS.has(code);

export const propertyOf = ({ property }: Workload): { readonly property?: string } =>
  property === undefined ? {} : { property };
