// Confirms without linlab that a @coaty/consensus.raft node cannot restart after it is killed while
// it installs a snapshot.

import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { startCluster } from './coaty-cluster.mjs';
import { conclude, kill } from './support.mjs';

const { nodes, startNode, call } = await startCluster();

// The leader compacts its log while n2 is down, so n2 needs a snapshot.
await kill(nodes[2]);
for (let value = 0; value < 30; value++) await call(0, { kind: 'put', value: String(value) });

const preload = fileURLToPath(new URL('kill-after-rename.cjs', import.meta.url));
await once(startNode(2, ['--require', preload]), 'exit');

const restarted = startNode(2);
await Promise.race([once(restarted, 'close'), sleep(15_000)]);
if (restarted.exitCode === null) conclude('n2 restarted.', false);
conclude(`n2 cannot restart:\n${restarted.errors}`, restarted.errors.includes('loadState'));
