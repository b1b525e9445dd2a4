// Confirms without linlab that a deposed antietcd leader returns a stale value with `--stale_read 0`.

import { setTimeout as sleep } from 'node:timers/promises';
import { startCluster } from './antietcd-cluster.mjs';
import { NODE_IDS, conclude, retry } from './support.mjs';

const { links, put, get } = await startCluster();
const oldLeader = await retry(() => Promise.any(NODE_IDS.map((id) => put(id, 'old'))));
const followers = NODE_IDS.filter((id) => id !== oldLeader);

// A follower reconnects after a second, and then starts an election at once. Isolate the leader
// shortly before that, so that it has not timed out when the followers elect its successor.
links[followers[0]][followers[1]].reset();
await sleep(850);
for (const id of followers) {
  links[id][oldLeader].hold();
  links[oldLeader][id].hold();
}

await sleep(400);
const newLeader = await retry(() => Promise.any(followers.map((id) => put(id, 'new', 300))));
const value = await get(oldLeader).catch((error) => error.message);
conclude(
  `n${newLeader} acknowledged x = new. A later read at n${oldLeader} returned: ${value}`,
  value === 'old',
);
