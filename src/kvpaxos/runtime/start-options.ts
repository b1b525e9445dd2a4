import type { Logger } from './logger.ts';

/** Options for `startReplica`. */
export interface StartOptions {
  /**
   * Initializes the data directory for an initial voter of a new cluster. The directory must have no
   * kvpaxos files. Set this only on the first start: a replica that has lost its data must not resume
   * voting as if it still had it. A cluster with a single voter bootstraps automatically. Default:
   * `false`.
   */
  readonly bootstrap?: boolean;
  /** Receives the replica's log messages. By default, they are discarded. */
  readonly logger?: Logger;
  /**
   * Deprecated alias of `logger`.
   * @deprecated
   */
  readonly tell?: Logger;
}

/** Returns the logger that the options select. Throws if it is set under both names. */
export function resolveLogger({ logger, tell }: StartOptions): Logger {
  if (logger !== undefined && tell !== undefined)
    throw new TypeError('`logger` and its deprecated alias `tell` are both set. Remove `tell`.');
  return logger ?? tell ?? (() => undefined);
}
