// The options of `startReplica`, and the checks of its arguments.

import { firstConfiguration, validateConfiguration } from '../protocol/configuration.ts';
import { replicaId } from '../protocol/ids.ts';
import { DEFAULT_SETTINGS, withFixedShape } from '../protocol/settings.ts';
import type { ReplicaAddress, ReplicaConfig, ReplicaKeys } from './config.ts';
import type { Logger } from './logger.ts';
import { assertKnownOptions } from 'linlab/porcupine/internal/text';

/** Options for `startReplica`. */
export interface StartOptions {
  /**
   * Initializes the data directory for an initial voter of a new cluster. The directory must have no
   * kvpaxos files. Set this only on the first start: a replica that has lost its data must not resume
   * voting as if it still had it. A sole initial voter needs no `bootstrap`: it creates the cluster
   * once all other `replicas` have reported that they have no data. Default: `false`.
   */
  readonly bootstrap?: boolean;
  /** Receives the replica's log messages. By default, they are discarded. */
  readonly logger?: Logger;
}

/** Lists the fields of a type. The compiler rejects a missing one. */
const namesOf = <Type>(fields: Record<keyof Type, true>): string[] => Object.keys(fields);

const OPTIONS = namesOf<StartOptions>({ bootstrap: true, logger: true });
/** `format` lets a program pass a parsed configuration file. */
const CONFIG_FIELDS = namesOf<ReplicaConfig & { readonly format: string }>({
  format: true,
  cluster: true,
  replica: true,
  dir: true,
  replicas: true,
  voters: true,
  quorums: true,
  listen: true,
  keys: true,
  trustedNetwork: true,
  settings: true,
});
const ADDRESS_FIELDS = namesOf<ReplicaAddress>({ id: true, peer: true, client: true, key: true });
const KEY_FIELDS = namesOf<ReplicaKeys>({
  secret: true,
  clients: true,
  readWrite: true,
  readOnly: true,
});
const SETTINGS = Object.keys(withFixedShape(DEFAULT_SETTINGS));

/** Throws a `TypeError` if an argument of `startReplica` has an unknown field or an unsafe value. */
export function checkArguments(config: ReplicaConfig, options: StartOptions): void {
  const check = (name: string, fields: object | undefined, known: readonly string[]): void =>
    assertKnownOptions(name, fields ?? {}, known);
  check('startReplica', options, OPTIONS);
  check('configuration', config, CONFIG_FIELDS);
  for (const address of config.replicas) check('replicas', address, ADDRESS_FIELDS);
  check('quorums', config.quorums, ['phase1', 'phase2']);
  check('listen', config.listen, ['peer', 'client']);
  check('keys', config.keys, KEY_FIELDS);
  check('settings', config.settings, SETTINGS);
  // A string from the environment, such as 'false', must not count as true.
  const flags = { bootstrap: options.bootstrap, trustedNetwork: config.trustedNetwork };
  for (const [name, value] of Object.entries(flags)) {
    if (value === undefined || typeof value === 'boolean') continue;
    throw new TypeError(`${name} must be true or false, but received ${JSON.stringify(value)}`);
  }
  const voters = config.voters.map(replicaId);
  const problem = validateConfiguration(firstConfiguration(voters, config.quorums));
  if (problem !== null) throw new TypeError(`${problem}; correct \`voters\` or \`quorums\``);
}
