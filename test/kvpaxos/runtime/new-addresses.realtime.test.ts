// Tests that running clients follow replicas that join or move.

import { expect, it, vi } from 'vitest';
import type { Change } from '../../../src/kvpaxos/protocol/configuration.ts';
import { replicaId } from '../../../src/kvpaxos/protocol/ids.ts';
import { changeCluster } from '../../../src/kvpaxos/runtime/client/admin.ts';
import type { WatchEvent } from '../../../src/kvpaxos/runtime/client/connect.ts';
import { createClient } from '../../../src/kvpaxos/runtime/client/methods.ts';
import { newKeyPair } from '../../../src/kvpaxos/runtime/keys.ts';
import { SecuredCluster } from './secured-cluster.ts';
import { sampleOf } from '../../support/runs.ts';

const pair = newKeyPair();
const TIMEOUT_MS = 30_000;

it.each(
  sampleOf([
    ['without', null],
    ['with', { clients: [pair.public] }],
  ]),
)(
  'clients %s keys continue while every replica is replaced and one is moved',
  { tags: 'sampled', timeout: 180_000 },
  async (_, keys) => {
    const cluster = await SecuredCluster.start(3, keys);
    const newClient = async () => createClient(await cluster.connect(pair), TIMEOUT_MS);
    const [store, idle, admin] = [
      await newClient(),
      await newClient(),
      await cluster.connect(pair),
    ];
    // The leader rejects a new voter until it has caught up.
    const change = (request: Change): Promise<void> =>
      vi.waitFor(() => changeCluster(admin, request, TIMEOUT_MS), TIMEOUT_MS);
    const watch = (await newClient()).watch();
    await watch.next();
    let log = '';
    const expectServiceBy = async (leader: number): Promise<void> => {
      await change({ kind: 'transfer', to: replicaId(leader) });
      await store.append('log', String(leader));
      log += String(leader);
      expect(await store.get('log')).toBe(log);
      expect((await store.entries().next()).value).toEqual(['log', log]);
      // Restarted replicas may no longer have the change.
      const event = (await watch.next()).value as WatchEvent;
      expect(event.kind === 'state' ? [...event.entries] : event.changes).toEqual([['log', log]]);
    };

    await change({ kind: 'set', voters: [0, 1, 2].map(replicaId) });
    for (const old of [0, 1, 2]) {
      await cluster.assignAddress(old + 3);
      await cluster.restart(old, old + 1, old + 2, old + 3);
      await change({ kind: 'replace', remove: replicaId(old), add: replicaId(old + 3) });
      await cluster.stop(old);
      await expectServiceBy(old + 3);
    }
    await cluster.assignAddress(3);
    await cluster.restart(3, 4, 5);
    await expectServiceBy(3);
    expect(await idle.get('log')).toBe('3453');
  },
);
