// The `linlab/replica` entry point. Embeds the replica that `kvpaxos serve` runs in an
// application's own process.

import { assertZeromqWorks } from '../../platform/host.ts';
import { CORRECT_RULES } from '../paxos/rules.ts';
import { formatLearner, formatReplica } from './bootstrap.ts';
import type { ReplicaConfig } from './config.ts';
import { describeNames, storeFilesIn } from './files/names.ts';
import { NODE_LAYER } from './files/node-layer.ts';
import { ReplicaServer } from './replica-server.ts';
import { checkExposure, checkKeyPair } from './keys.ts';
import { describeStopReason } from './serve.ts';
import type { ReplicaStatus } from './status.ts';
import { checkArguments } from './start-options.ts';
import type { StartOptions } from './start-options.ts';

export type { ReplicaAddress, ReplicaConfig, ReplicaKeys } from './config.ts';
export { formatMetrics } from './metrics.ts';
export type { ReplicaStatus } from './status.ts';
export type { Logger } from './logger.ts';
export type { StartOptions } from './start-options.ts';

/** A handle to a replica started by `startReplica`. */
export interface RunningReplica {
  /** The bound endpoint for clients: `tcp://HOST:PORT`. */
  readonly client: string;
  /** The bound endpoint for other replicas: `tcp://HOST:PORT`. */
  readonly peer: string;
  /** Returns the replica's current role, log positions and counters. */
  status(): ReplicaStatus;
  /**
   * Resolves when the replica has stopped: to null after `stop()`, or to an error message after a
   * failure.
   */
  readonly ended: Promise<string | null>;
  /** Stops the replica gracefully. Restarting it afterward is always safe. */
  stop(): Promise<void>;
}

/** Returns true if it leaves the directory unused, because only the peers know whether the cluster exists. */
async function prepareDirectory(config: ReplicaConfig, shouldBootstrap: boolean): Promise<boolean> {
  const { dir, replica, replicas, voters } = config;
  const names = storeFilesIn(dir);
  if (names.length > 0) {
    if (!shouldBootstrap) return false;
    throw new Error(
      `${dir} already has kvpaxos files (${describeNames(names)}), and bootstrapping again would discard the replica's Paxos promises; omit \`bootstrap\` to start from the existing data`,
    );
  }
  const isSoleVoter = voters.length === 1 && voters[0] === replica;
  if (shouldBootstrap || (isSoleVoter && replicas.length === 1)) await formatReplica(config);
  else if (isSoleVoter) await NODE_LAYER.makeDirectory(dir);
  else await formatLearner(config);
  return storeFilesIn(dir).length === 0;
}

/**
 * Starts a kvpaxos replica in this process. Rejects if the data directory or a port is unavailable,
 * or if the replica would listen beyond loopback with neither `keys` nor `trustedNetwork`.
 *
 * @example
 * ```ts
 * import { startReplica } from 'linlab/replica';
 *
 * const replica = await startReplica({
 *   cluster: '3f1c5a7be2d94c06',
 *   replica: 0,
 *   dir: 'data/r0',
 *   voters: [0],
 *   replicas: [{ id: 0, peer: 'tcp://127.0.0.1:7100', client: 'tcp://127.0.0.1:7000' }],
 * });
 * console.log(replica.status().role);
 * await replica.stop();
 * ```
 */
export async function startReplica(
  config: ReplicaConfig,
  options: StartOptions = {},
): Promise<RunningReplica> {
  assertZeromqWorks();
  checkArguments(config, options);
  const { logger = () => undefined } = options;
  const problem = checkKeyPair(config) ?? checkExposure(config);
  if (problem !== null) throw new Error(problem);
  const mayFound = await prepareDirectory(config, options.bootstrap ?? false);
  const { server, listening } = await ReplicaServer.start(config, {
    rules: CORRECT_RULES,
    logger,
    mayFound,
  });
  return {
    ...listening,
    status: () => server.status(),
    ended: server.ended.then((reason) => describeStopReason(reason, config.replica)),
    stop: () => server.stop(),
  };
}
