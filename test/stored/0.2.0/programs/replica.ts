// Embeds a replica and calls the client methods that 0.2.0 added.

import { connect } from 'linlab/client';
import { startReplica } from 'linlab/replica';

export async function useEmbeddedStore(dir: string, peer: string, client: string): Promise<object> {
  const replicas = [{ id: 0, peer, client }];
  const replica = await startReplica({
    cluster: '3f1c5a7be2d94c06',
    replica: 0,
    dir,
    voters: [0],
    replicas,
  });
  const store = await connect({ endpoints: [client], timeoutMs: 60_000 });
  try {
    await store.put('job/1', 'open', { ttlMs: 3_600_000, signal: new AbortController().signal });
    const watch = store.watch('job/');
    const state = (await watch.next()).value;
    const take = { if: { 'job/1': 'open' }, set: { 'job/1': 'taken' } };
    const commits = [await store.commit(take), await store.commit(take)];
    const change = (await watch.next()).value;
    await watch.return();
    const entries = [];
    for await (const entry of store.entries({ prefix: 'job/' })) entries.push(entry);
    return { state, commits, change, entries, role: replica.status().role };
  } finally {
    await store.close();
    await replica.stop();
  }
}
