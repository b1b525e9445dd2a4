// Confirms without linlab that an election during writes can crash an antietcd node.

import { setTimeout as sleep } from 'node:timers/promises';
import { startCluster } from './antietcd-cluster.mjs';
import { NODE_IDS, conclude } from './support.mjs';

const RESETS_MAX = 100;

const { nodes, links, put } = await startCluster();

async function keepWriting(id) {
  for (let value = 0; ; value++) await put(id, String(value), 1000).catch(() => sleep(100));
}
for (const id of NODE_IDS) void keepWriting(id);

// A node starts an election whenever it reconnects to a peer.
for (let resets = 1; resets <= RESETS_MAX; resets++) {
  links[resets % 3][(resets + 1) % 3].reset();
  await sleep(1500);
  const id = nodes.findIndex(({ exitCode }) => exitCode !== null);
  if (id < 0) continue;
  const error = /^Error: .*/m.exec(nodes[id].errors.split('\n\n').at(-2))?.[0] ?? nodes[id].errors;
  conclude(`n${id} exited after ${resets} connection resets. ${error}`, /not locked/.test(error));
}
conclude(`All nodes survived ${RESETS_MAX} connection resets.`, false);
