// Concurrent calls to the lobby must return and store the same values as sequential calls.

import { race } from 'linlab/porcupine/race';
import { fc } from 'linlab';
import { Redis } from 'ioredis';
import { createLobby } from './lobby.mjs';

const redis = new Redis(process.env.SERVICE);
const lobby = createLobby(redis);

const player = fc.constantFrom('Ann', 'Bob', 'Cy');
const room = fc.constantFrom('red', 'blue');

await race({
  services: [process.env.SERVICE],
  reset: () => redis.flushdb(),
  object: () => lobby,
  calls: {
    join: [player, room],
    leave: [player],
    start: [room],
    players: [room],
    roomOf: [player],
    send: [player, fc.constantFrom('hello', 'bye')],
    receive: [player],
    recordScore: [player, fc.integer({ min: 1, max: 9 })],
    bestScore: [player],
  },
  // `join` and `start` write data that their results do not show.
  compareData: true,
});
await lobby.close();
redis.disconnect();
