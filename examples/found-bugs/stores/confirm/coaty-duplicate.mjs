// Confirms without linlab that @coaty/consensus.raft applies one proposal more than once.

import { setTimeout as sleep } from 'node:timers/promises';
import { startCluster } from './coaty-cluster.mjs';
import { conclude } from './support.mjs';

const { links, call } = await startCluster();

// The library resends both proposals while the link is held, so their copies alternate in the log.
links[2].hold();
const calls = [call(2, { kind: 'append', value: 'a' }), call(2, { kind: 'get' })];
await sleep(3500);
links[2].release();
await Promise.all(calls);

await sleep(2000);
const value = await call(0, { kind: 'get' });
conclude(`After one append of "a", x is "${value}".`, value.length > 1);
