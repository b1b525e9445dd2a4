/** Logs in to Redis and finds blocked clients. */

import type { Client, Monitor, Response } from './protocol.ts';
import { checked, credentialsOf } from './protocol.ts';
import type { RedisRequest } from './redis-commands.ts';
import { encodeCommand } from './redis-commands.ts';
import { RedisExpiry } from './redis-expiry.ts';

/** Without CLIENT LIST, a blocking command that takes this long is assumed to be blocked. */
const BLOCKED_GUESS_MS = 5;

export async function createRedisMonitor(client: Client, url: URL): Promise<Monitor<RedisRequest>> {
  if (url.protocol === 'rediss:') await client.startTls();
  const attempt = (...words: string[]): Promise<Response> => client.query(encodeCommand(...words));
  const command = async (...words: string[]): Promise<string> =>
    (await checked(client.query)(encodeCommand(...words))).rows?.[0]?.[0] ?? '';
  const { user, password } = credentialsOf(url);
  const login = [user || 'default', password].map((word) => Buffer.from(word).toString('latin1'));
  if (password !== '') await command('auth', ...login);
  else if (user !== '') await attempt('auth', ...login);
  // No client has the ID 0.
  const probes = [
    await attempt('client', 'info'),
    await attempt('client', 'list', 'id', '1'),
    await attempt('client', 'unblock', '0'),
  ];
  const denial = probes.find(({ error }) => error !== undefined)?.error;
  if (denial !== undefined && !/^(NOPERM|ERR)/.test(denial)) throw new Error(denial);
  const hasSessions = denial === undefined;

  let selected = '0';
  const attemptIn = async (database: string, ...words: string[]): Promise<Response> => {
    const selection = database === selected ? null : command('select', (selected = database));
    return (await Promise.all([attempt(...words), selection]))[0];
  };
  const expiry = new RedisExpiry(attemptIn);
  return {
    hasSessions,
    limit: hasSessions ? undefined : { code: 'real-blocking-timeouts' },
    expiry,
    ownsExpiry: (database, key) => expiry.owns(database, key),
    async inspect(ids) {
      const list = await command('client', 'list', 'id', ...ids.map(String));
      const clients = [...list.matchAll(/\bid=(\d+) .* flags=(\w+)/g)];
      return new Map(
        clients.map(([, id, flags]) => [Number(id), flags?.includes('b') ? [] : 'running']),
      );
    },
    async seemBlocked(requests, quietMs) {
      if (quietMs < BLOCKED_GUESS_MS || !requests.every(({ mayBlock }) => mayBlock)) return false;
      // The reply shows that the server has also had time for the earlier commands.
      await attempt('ping');
      return true;
    },
    async listSessions() {
      const list = hasSessions ? await command('client', 'list') : '';
      return [...list.matchAll(/ addr=\S*:(\d+) .* flags=(\w+)/g)].map(([, port, flags = '']) => ({
        port: Number(port),
        isIdle: !/[bxO]/.test(flags),
        isSubscriber: /[Pt]/.test(flags),
      }));
    },
    unblock: (id, reason) => command('client', 'unblock', String(id), reason),
    async read(words, database = selected) {
      const { rows = [], error } = await attemptIn(database, ...words);
      if (error !== undefined) throw new Error(error);
      return rows;
    },
  };
}
