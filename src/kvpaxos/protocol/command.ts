// The commands that a log slot can hold: a client request, a session registration, a
// reconfiguration or a no-op.

import { sameCommit } from '../kv/commit.ts';
import type { KvOperation } from '../kv/operation.ts';
import { sameOperation } from '../kv/operation-arguments.ts';
import type { Configuration } from './configuration.ts';
import { sameConfiguration } from './configuration.ts';
import type { ClientId, SessionId } from './ids.ts';

export interface RequestCommand {
  readonly kind: 'request';
  readonly client: ClientId;
  /** The client's request ID. Retries use the same ID. */
  readonly request: number;
  /** The session ID. Null for reads, which are safe to execute twice. */
  readonly session: SessionId | null;
  /** The sequence number within the session, starting at 1. It is 0 if there is no session. */
  readonly sequence: number;
  /** The client has received the responses to all requests up to this sequence number. */
  readonly acknowledged: number;
  readonly operation: KvOperation;
  /**
   * The proposer's clock time. Sessions expire by the greatest such timestamp, never by the clock
   * of the replica that applies the command.
   */
  readonly timeMs: number;
}

/** Starts a session. The slot of this command becomes the session ID. */
export interface RegisterCommand {
  readonly kind: 'register';
  readonly client: ClientId;
  readonly timeMs: number;
}

/** Sets the cluster configuration for all later slots. */
export interface ConfigureCommand {
  readonly kind: 'configure';
  readonly configuration: Configuration;
}

/** A command without effect, which fills a gap in the log or starts a leader's term. */
export interface NoOp {
  readonly kind: 'noop';
}

export type Command = RequestCommand | RegisterCommand | ConfigureCommand | NoOp;

export const NO_OP: NoOp = { kind: 'noop' };

/**
 * Returns whether a command installs the next configuration. If two configurations are proposed
 * concurrently with the same number, the one in the later slot has no effect.
 */
export function isNextConfiguration(command: Command, { number }: Configuration): boolean {
  return command.kind === 'configure' && command.configuration.number === number + 1;
}

function sameOperationOrCommit(left: KvOperation, right: KvOperation): boolean {
  if (left.kind === 'commit') return right.kind === 'commit' && sameCommit(left, right);
  return right.kind !== 'commit' && sameOperation(left, right);
}

function sameRequest(left: RequestCommand, right: RequestCommand): boolean {
  return (
    left.client === right.client &&
    left.session === right.session &&
    left.request === right.request &&
    left.sequence === right.sequence &&
    left.acknowledged === right.acknowledged &&
    left.timeMs === right.timeMs &&
    sameOperationOrCommit(left.operation, right.operation)
  );
}

/** Returns whether two commands are equal in every field. */
export function sameCommand(left: Command, right: Command): boolean {
  if (left === right) return true;
  switch (left.kind) {
    case 'noop':
      return right.kind === 'noop';
    case 'request':
      return right.kind === 'request' && sameRequest(left, right);
    case 'register':
      return (
        right.kind === 'register' && left.client === right.client && left.timeMs === right.timeMs
      );
    case 'configure':
      return (
        right.kind === 'configure' && sameConfiguration(left.configuration, right.configuration)
      );
  }
}
