/** Logs in to Redis and finds blocked clients. */

import type { Client, LockInspector, Response } from './protocol.ts';
import { checked, credentialsOf } from './protocol.ts';
import type { RedisRequest } from './redis-commands.ts';
import { encodeCommand } from './redis-commands.ts';
import { RedisExpiry } from './redis-expiry.ts';

/** Without CLIENT LIST, a blocking command that takes this long is assumed to be blocked. */
const BLOCKED_GUESS_MS = 5;

/** The positions of a command's keys are `first` to `last`, which counts from the end if negative. */
export interface CommandInfo {
  readonly flags: readonly string[];
  readonly first: number;
  readonly last: number;
  readonly step: number;
}

interface ExecutedCommand {
  readonly database: string;
  readonly isScripted: boolean;
  readonly words: readonly string[];
}

export interface RedisInspector extends LockInspector<RedisRequest> {
  /** A subcommand has a name such as "xgroup|create". */
  listCommands(): Promise<Map<string, CommandInfo>>;
  /** Returns the fields and values of each of the first `count` entries. */
  readStream(database: string, key: string, count: number): Promise<string[][]>;
  /** Resolves to a function that stops the feed, and returns the commands that all clients have run. */
  startFeed(): Promise<() => Promise<ExecutedCommand[]>>;
}

const parseCommands = (list: unknown = []): [string, CommandInfo][] =>
  (list as unknown[][]).flatMap(([name, , flags, first, last, step, , , , subcommands]) => [
    [
      String(name).toLowerCase(),
      { flags: flags as string[], first: Number(first), last: Number(last), step: Number(step) },
    ],
    ...parseCommands(subcommands),
  ]);

const ESCAPES: Readonly<Record<string, string>> = {
  n: '\n',
  r: '\r',
  t: '\t',
  a: '\u0007',
  b: '\b',
};

function parseFeedLine({ value }: Response): ExecutedCommand {
  const [, database = '', sender] = /\[(\d+) (\S+)\]/.exec(String(value)) ?? [];
  const words = [...String(value).matchAll(/"([^"\\]*(?:\\.[^"\\]*)*)"/g)].map(([, word = '']) =>
    word.replaceAll(/\\(x..|.)/g, (_, code: string) =>
      code.length > 1 ? String.fromCodePoint(Number(`0${code}`)) : (ESCAPES[code] ?? code),
    ),
  );
  return { database, isScripted: sender === 'lua', words };
}

function parseEntries({ value, error }: Response): string[][] {
  if (error !== undefined) throw new Error(error);
  return (value as [id: string, cells: string[]][]).map(([, cells]) => cells);
}

async function logIn({ query }: Client, url: URL): Promise<void> {
  const { user, password } = credentialsOf(url);
  const login = [user || 'default', password].map((word) => Buffer.from(word).toString('latin1'));
  if (user + password !== '')
    await (password === '' ? query : checked(query))(encodeCommand('auth', ...login));
}

export async function createRedisInspector(client: Client, url: URL): Promise<RedisInspector> {
  const secure = async (target: Client): Promise<Client> => {
    if (url.protocol === 'rediss:') await target.startTls();
    return target;
  };
  await logIn(await secure(client), url);
  const attempt = (...words: string[]): Promise<Response> => client.query(encodeCommand(...words));
  const command = async (...words: string[]): Promise<string> =>
    (await checked(client.query)(encodeCommand(...words))).rows?.[0]?.[0] ?? '';
  // No client has the ID 0.
  const probes = [
    await attempt('client', 'info'),
    await attempt('client', 'list', 'id', '1'),
    await attempt('client', 'unblock', '0'),
  ];
  const denial = probes.find(({ error }) => error !== undefined)?.error;
  if (denial !== undefined && !/^(NOPERM|ERR)/.test(denial)) throw new Error(denial);
  const hasSessions = denial === undefined;

  let feedClient: Client | undefined;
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
    listCommands: async () =>
      new Map(parseCommands((await checked(client.query)(encodeCommand('command'))).value)),
    readStream: (database, key, count) =>
      attemptIn(database, 'xrange', key, '-', '+', 'count', `${count}`).then(parseEntries),
    async startFeed() {
      const feed = (feedClient ??= await secure(client.openSibling()));
      // RESET has also logged the connection out.
      await Promise.all([logIn(feed, url), checked(feed.query)(encodeCommand('monitor'))]);
      return async () => {
        await feed.query(encodeCommand('reset'));
        return feed.notifications.splice(0).map(parseFeedLine);
      };
    },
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
