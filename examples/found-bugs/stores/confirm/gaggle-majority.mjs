// Confirms without linlab that a gaggle cluster of three commits nothing after one follower leaves.

import gaggle from 'gaggle';
import { conclude } from './support.mjs';

const nodes = ['a', 'b', 'c'].map((id) =>
  gaggle({ id, clusterSize: 3, channel: { name: 'memory' } }),
);
await nodes[0].append('first', 10_000);
console.log('With three nodes: committed');

const leader = nodes.find((node) => node.isLeader());
await nodes.find((node) => node !== leader).close();
const outcome = await leader.append('second', 10_000).then(() => 'committed', String);
conclude(`With two nodes: ${outcome}`, outcome !== 'committed');
