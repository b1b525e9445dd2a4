// Adds encryption keys to the configuration files of a cluster.

import { isSeq, parseDocument } from 'yaml';
import type { ReplicaConfig } from '../../kvpaxos/runtime/config.ts';
import type { KeyPair } from '../../kvpaxos/runtime/keys.ts';
import { newKeyPair, formatKeyedEndpoint } from '../../kvpaxos/runtime/keys.ts';
import type { ClientRole } from '../../kvpaxos/runtime/roles.ts';
import { KEY_LISTS } from '../../kvpaxos/runtime/roles.ts';

export interface Member {
  readonly file: string;
  readonly text: string;
  readonly config: ReplicaConfig;
}

export interface KeyedConfigs {
  /** The new text of each file. */
  readonly texts: ReadonlyMap<string, string>;
  /** The client endpoints with their public keys. */
  readonly endpoints: readonly string[];
}

/**
 * Authorizes `client` with `role`, and generates a key pair for each replica if the cluster has no
 * keys yet. Preserves the comments and field order of each file.
 */
export function addKeysToConfigs(
  members: readonly Member[],
  client: KeyPair,
  role: ClientRole,
): KeyedConfigs {
  const keyless = members.filter(({ config }) => config.keys === undefined);
  const pairs = new Map(keyless.map(({ config }) => [config.replica, newKeyPair()]));
  const list = KEY_LISTS[role];
  const texts = new Map<string, string>();
  for (const { file, text, config } of members) {
    const document = parseDocument(text);
    if (config.keys === undefined) {
      const secret = pairs.get(config.replica)?.secret;
      document.set('keys', document.createNode({ secret, clients: [] }));
      for (const [index, { id }] of config.replicas.entries()) {
        document.setIn(['replicas', index, 'key'], pairs.get(id)?.public);
      }
    }
    if (isSeq(document.getIn(['keys', list]))) document.addIn(['keys', list], client.public);
    else document.setIn(['keys', list], [...(config.keys?.[list] ?? []), client.public]);
    texts.set(file, document.toString({ lineWidth: 0 }));
  }
  const replicas = members[0]?.config.replicas ?? [];
  const endpoints = replicas.map(({ id, client: endpoint, key }) =>
    formatKeyedEndpoint(endpoint, key ?? pairs.get(id)?.public),
  );
  return { texts, endpoints };
}
