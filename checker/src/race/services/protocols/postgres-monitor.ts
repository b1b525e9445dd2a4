/** Logs in to PostgreSQL and asks it which sessions wait for a lock. */

import { createHash, createHmac, pbkdf2Sync, randomBytes } from 'node:crypto';
import type { Client, Monitor, Query } from './protocol.ts';
import { checked, credentialsOf, decodePart } from './protocol.ts';

const PROTOCOL_VERSION = 196_608;
const SSL_CODE = 80_877_103;
const AUTHENTICATION = { ok: 0, cleartext: 3, md5: 5, sasl: 10 } as const;

function int32(value: number): Buffer {
  const bytes = Buffer.alloc(4);
  bytes.writeInt32BE(value);
  return bytes;
}

export function encodeMessage(type: string, ...parts: (string | Buffer)[]): Buffer {
  const body = Buffer.concat(parts.map((part) => Buffer.from(part)));
  return Buffer.concat([Buffer.from(type), int32(body.length + 4), body]);
}

export const encodeQuery = (sql: string): Buffer => encodeMessage('Q', `${sql}\0`);

/** Implements SCRAM-SHA-256 without channel binding (RFC 5802 and RFC 7677). */
async function authenticateWithScram(query: Query, password: string): Promise<void> {
  const hmac = (key: Buffer, text: string): Buffer =>
    createHmac('sha256', key).update(text).digest();
  const first = `n=,r=${randomBytes(18).toString('base64')}`;
  const initial = encodeMessage('p', 'SCRAM-SHA-256\0', int32(first.length + 3), `n,,${first}`);
  const challenge = (await query(initial)).bytes.toString('utf8', 9);
  const [nonce, salt = '', rounds] = challenge.split(',').map((field) => field.slice(2));
  const salted = pbkdf2Sync(
    password.normalize('NFKC'),
    Buffer.from(salt, 'base64'),
    Number(rounds),
    32,
    'sha256',
  );
  const key = hmac(salted, 'Client Key');
  const final = `c=biws,r=${nonce}`;
  const stored = createHash('sha256').update(key).digest();
  const signature = hmac(stored, `${first},${challenge},${final}`);
  const proof = Buffer.from(key.map((byte, index) => byte ^ (signature[index] ?? 0)));
  await query(encodeMessage('p', `${final},p=${proof.toString('base64')}`));
}

async function logIn(client: Client, url: URL): Promise<void> {
  const query = checked(client.query);
  const { env } = process;
  const credentials = credentialsOf(url);
  // Drivers use the same defaults.
  const user = credentials.user || (env['PGUSER'] ?? env['USER'] ?? 'postgres');
  const password = credentials.password || (env['PGPASSWORD'] ?? '');
  const database = decodePart(url.pathname.slice(1)) || (env['PGDATABASE'] ?? user);
  const mode = url.searchParams.get('sslmode') ?? url.searchParams.get('ssl') ?? 'prefer';
  if (!/^(disable|false|0)$/.test(mode)) {
    const { bytes } = await query(encodeMessage('', int32(SSL_CODE)));
    if (bytes.toString() === 'S') await client.startTls();
    else if (!/^(prefer|allow)$/.test(mode)) throw new Error('the server does not offer TLS');
  }
  const settings = `user\0${user}\0database\0${database}\0application_name\0porcupine-ts\0\0`;
  const { bytes } = await query(encodeMessage('', int32(PROTOCOL_VERSION), settings));
  const method = bytes.readInt32BE(5);
  const md5 = (text: string, salt: Buffer | string = ''): string =>
    createHash('md5').update(text).update(salt).digest('hex');
  if (method === AUTHENTICATION.sasl) await authenticateWithScram(query, password);
  else if (method === AUTHENTICATION.cleartext) await query(encodeMessage('p', `${password}\0`));
  else if (method === AUTHENTICATION.md5)
    await query(encodeMessage('p', `md5${md5(md5(password + user), bytes.subarray(9))}\0`));
  else if (method !== AUTHENTICATION.ok)
    throw new Error('only trust, password, md5 and scram-sha-256 authentication are supported');
}

export async function createPostgresMonitor(client: Client, url: URL): Promise<Monitor> {
  await logIn(client, url);
  const query = checked(client.query);
  await query(
    encodeQuery(`prepare inspect(int[]) as
      select pid, array_to_string(pg_blocking_pids(pid) || pg_safe_snapshot_blocking_pids(pid), ' ')
      from pg_stat_get_activity(null) where pid = any($1)`),
  );
  return {
    async inspect(ids) {
      const { rows = [] } = await query(encodeQuery(`execute inspect('{${ids.join()}}')`));
      return new Map(
        rows.map(([pid, blockers]) => [
          Number(pid),
          blockers ? blockers.split(' ').map(Number) : 'running',
        ]),
      );
    },
    read: async ([sql]) =>
      (await query(encodeQuery(`set local lock_timeout = '200ms'; ${sql}`))).rows ?? [],
    unblock: (id) => query(encodeQuery(`select pg_cancel_backend(${id})`)),
  };
}
