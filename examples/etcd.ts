// Tests a three-member etcd cluster. Requires `etcd` on the PATH.
//
// SERIALIZABLE=1  Serves reads from a member's local state, which can be stale.
// NAMESPACES=1    Injects network faults with nftables instead of TCP proxies.
//
// `--faults damage` corrupts the files of one member. `--faults custom:replace` replaces members.

import { existsSync, rmSync, writeFileSync } from 'node:fs';
import type { FaultTools, TargetNode } from 'linlab';
import { defineSystem, fc, fresh } from 'linlab';
import { kvModel } from 'linlab/porcupine';

interface EtcdResponse {
  readonly kvs?: readonly { readonly value: string }[];
  readonly leader?: string;
  readonly members?: readonly { readonly ID: string; readonly peerURLs: readonly string[] }[];
  readonly header: { readonly member_id: string; readonly revision: string };
}

async function post(
  { url, signal }: TargetNode,
  path: string,
  body: object,
): Promise<EtcdResponse> {
  const request = { method: 'POST', body: JSON.stringify(body), signal };
  const response = await fetch(`${url}/v3/${path}`, request);
  if (!response.ok) throw new Error(await response.text());
  return (await response.json()) as EtcdResponse;
}

const peerUrlOf = ({ host, ports }: Pick<TargetNode, 'host' | 'ports'>): string =>
  `http://${host}:${String(ports['peer'])}`;

/** Gives a stopped member a new identity and an empty disk. After an error, it can be called again. */
async function replaceMember({ node, nodes }: FaultTools): Promise<void> {
  const other = nodes[(node.id + 1) % nodes.length] ?? node;
  const peerUrl = peerUrlOf(node.nodes[node.id] ?? node);
  const { members = [] } = await post(other, 'cluster/member/list', {});
  const member = members.find(({ peerURLs }) => peerURLs.includes(peerUrl));
  if (member) await post(other, 'cluster/member/remove', { ID: member.ID });
  await post(other, 'cluster/member/add', { peerURLs: [peerUrl] });
  rmSync(`${node.dir}/data`, { recursive: true, force: true });
  writeFileSync(`${node.dir}/joins`, '', { flush: true });
}

const key = fc.constantFrom('x', 'y');
const serializable = process.env['SERIALIZABLE'] === '1';

export const system = defineSystem({
  name: serializable ? 'etcd-serializable' : 'etcd',
  expected: serializable ? 'violation' : 'linearizable',
  model: kvModel,
  operations: { get: { key }, put: { key, value: fresh() } },
  nodes: 3,
  toleratedFailures: 1,
  // A member stops if its data is corrupt, or if it joins through a peer that does not know it yet.
  exitsOnPurpose: ['damage', 'custom'],
  ports: ['client', 'peer'],
  network: process.env['NAMESPACES'] === '1' ? 'namespaces' : 'proxies',
  command: ({ id, dir, url, host, ports, nodes }) => {
    const peers = nodes.map(peerUrlOf);
    // New members that start at the same moment wait two seconds for each other's answers.
    const delay = existsSync(`${dir}/data`)
      ? []
      : ['sh', '-c', `sleep 0.${String(id)}; exec "$@"`, '-'];
    return [
      ...delay,
      ...['etcd', '--name', `n${String(id)}`, '--data-dir', `${dir}/data`],
      ...['--listen-client-urls', url, '--advertise-client-urls', url],
      ...['--listen-peer-urls', peerUrlOf({ host, ports })],
      ...['--initial-advertise-peer-urls', peers[id] ?? ''],
      ...['--initial-cluster', peers.map((peer, index) => `n${String(index)}=${peer}`).join(',')],
      ...['--initial-cluster-state', existsSync(`${dir}/joins`) ? 'existing' : 'new'],
      ...['--heartbeat-interval', '30', '--election-timeout', '300'],
    ];
  },
  ready: (node) => post(node, 'kv/range', { key: btoa('ready') }),
  async leader(nodes) {
    const statuses = await Promise.allSettled(
      nodes.map((node) => post(node, 'maintenance/status', {})),
    );
    const leaderId = statuses.findIndex(
      (result) =>
        result.status === 'fulfilled' && result.value.leader === result.value.header.member_id,
    );
    return leaderId < 0 ? null : leaderId;
  },
  customFaults: {
    compact: {
      async apply({ node }) {
        const { header } = await post(node, 'kv/put', { key: btoa('compact') });
        await post(node, 'kv/compaction', { revision: header.revision, physical: true });
        await post(node, 'maintenance/defragment', {});
      },
    },
    replace: { apply: ({ stop }) => stop(), undo: replaceMember },
  },
  async perform(node, operation) {
    const target = { key: btoa(operation.key) };
    if (operation.kind === 'put') {
      await post(node, 'kv/put', { ...target, value: btoa(operation.value) });
      return null;
    }
    const { kvs } = await post(node, 'kv/range', { ...target, serializable });
    return kvs?.[0] === undefined ? null : atob(kvs[0].value);
  },
});
