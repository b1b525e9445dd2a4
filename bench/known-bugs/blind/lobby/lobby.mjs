const ROOM_SIZE = 2;

const roomKey = (room) => `room:${room}`;
const playerKey = (player) => `player:${player}`;
const inboxKey = (player) => `inbox:${player}`;

const RECORD_SCORE = `
  local best = tonumber(redis.call('hget', KEYS[1], ARGV[1]) or 0)
  if tonumber(ARGV[2]) <= best then return 0 end
  redis.call('hset', KEYS[1], ARGV[1], ARGV[2])
  return 1`;

export function createLobby(redis) {
  const idle = [];

  /** Repeats `work` until no key that it watched has changed. WATCH needs its own connection. */
  async function optimistically(work) {
    const connection = idle.pop() ?? redis.duplicate();
    try {
      for (;;) {
        const writes = connection.multi();
        const result = await work(connection, writes);
        if ((await writes.exec()) !== null) return result;
      }
    } finally {
      idle.push(connection);
    }
  }

  return {
    join: (player, room) =>
      optimistically(async (db, writes) => {
        await db.watch(playerKey(player), roomKey(room));
        const previous = await db.get(playerKey(player));
        if (previous === room) return 'already';
        if ((await db.llen(roomKey(room))) >= ROOM_SIZE) return 'full';
        if (previous !== null) writes.lrem(roomKey(previous), 0, player);
        writes.rpush(roomKey(room), player);
        writes.set(playerKey(player), room);
        return 'joined';
      }),

    leave: (player) =>
      optimistically(async (db, writes) => {
        await db.watch(playerKey(player));
        const room = await db.get(playerKey(player));
        if (room === null) return false;
        writes.lrem(roomKey(room), 0, player);
        writes.del(playerKey(player));
        return true;
      }),

    start: (room) =>
      optimistically(async (db, writes) => {
        await db.watch(roomKey(room), 'matches');
        const players = await db.lrange(roomKey(room), 0, -1);
        if (players.length < ROOM_SIZE) return null;
        const match = Number(await db.get('matches')) + 1;
        writes.set('matches', match);
        writes.del(roomKey(room), ...players.map(playerKey));
        for (const player of players) writes.rpush(inboxKey(player), `match ${match}`);
        return { match, players };
      }),

    players: (room) => redis.lrange(roomKey(room), 0, -1),

    roomOf: (player) => redis.get(playerKey(player)),

    send: (player, text) => redis.rpush(inboxKey(player), text),

    async receive(player) {
      const key = inboxKey(player);
      const [[, messages]] = await redis.multi().lrange(key, 0, -1).del(key).exec();
      return messages;
    },

    async recordScore(player, score) {
      return (await redis.eval(RECORD_SCORE, 1, 'scores', player, score)) === 1;
    },

    bestScore: async (player) => Number(await redis.hget('scores', player)),

    close() {
      for (const connection of idle.splice(0)) connection.disconnect();
    },
  };
}
