import { Redis } from 'ioredis';
import { createLobby } from '../lobby/lobby.mjs';
import { change, interleave, prove, proxyTo } from './support.mjs';

const proxy = await proxyTo(process.env.SERVICE);
const redis = new Redis(proxy.url);
const { join, leave, start, players, send, receive, recordScore, bestScore } = createLobby(redis);

async function setUp() {
  await redis.flushdb();
  const rooms = { ann: 'a', bob: 'a', cy: 'b', di: 'b', ed: 'c' };
  for (const [player, room] of Object.entries(rooms)) await join(player, room);
}

const calls = {
  'room-watch': [() => join('ann', 'c'), () => join('bob', 'c')],
  'player-watch': [() => leave('ann'), () => leave('ann')],
  retry: [() => start('a'), () => leave('ann')],
  inbox: [() => receive('ann'), () => send('ann', 'hello')],
  score: [() => recordScore('ann', 2), () => recordScore('ann', 1)],
};

const observe = () => Promise.all([players('c'), receive('ann'), bestScore('ann')]);
await prove(() => interleave(proxy, setUp, calls[change], observe));
