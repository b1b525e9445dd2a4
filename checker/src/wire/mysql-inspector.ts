/** Logs in to MySQL or MariaDB and asks it which sessions wait for a lock. */

import { createHash, publicEncrypt } from 'node:crypto';
import type { Client, LockInspector } from './protocol.ts';
import { checked, credentialsOf } from './protocol.ts';
import { Fields } from './reader.ts';

export const COMMAND = {
  quit: 0x01,
  useDatabase: 0x02,
  query: 0x03,
  changeUser: 0x11,
  prepare: 0x16,
  execute: 0x17,
  longData: 0x18,
  close: 0x19,
  fetch: 0x1c,
  bulkExecute: 0xfa,
} as const;

/** CLIENT_LONG_PASSWORD, CLIENT_PROTOCOL_41, CLIENT_SECURE_CONNECTION and CLIENT_PLUGIN_AUTH. */
const CAPABILITIES = 0x1 | 0x200 | 0x80_00 | 0x8_00_00;
const CLIENT_SSL = 0x8_00;
const UTF8MB4 = 45;

/** A thread needs a moment to update its state after it has been granted a lock. */
const STATE_DELAY_MS = 2;
/** If lock waits are not visible, a statement that takes this long is assumed to be blocked. */
const BLOCKED_GUESS_MS = 20;

export function encodePacket(sequence: number, ...parts: (string | Buffer)[]): Buffer {
  const packet = Buffer.concat([Buffer.alloc(4), ...parts.map((part) => Buffer.from(part))]);
  packet.writeUIntLE(packet.length - 4, 0, 3);
  packet[3] = sequence;
  return packet;
}

export const encodeQuery = (sql: string): Buffer => encodePacket(0, Buffer.of(COMMAND.query), sql);

export const quoteName = (name = ''): string => `\`${name.replaceAll('`', '``')}\``;

const xor = (bytes: Buffer, mask: Buffer): Buffer =>
  Buffer.from(bytes.map((byte, index) => byte ^ (mask[index % mask.length] ?? 0)));

function scramble(plugin: string, password: string, nonce: Buffer): Buffer {
  const isNative = plugin === 'mysql_native_password';
  if (!isNative && plugin !== 'caching_sha2_password')
    throw new Error(`the authentication plugin ${plugin} is not supported`);
  if (password === '') return Buffer.alloc(0);
  const hash = (...parts: Buffer[]): Buffer =>
    createHash(isNative ? 'sha1' : 'sha256')
      .update(Buffer.concat(parts))
      .digest();
  const digest = hash(Buffer.from(password));
  return xor(digest, isNative ? hash(nonce, hash(digest)) : hash(hash(digest), nonce));
}

async function logIn(client: Client, url: URL): Promise<void> {
  const { user, password } = credentialsOf(url);
  const { bytes: greeting, error } = await client.greeting;
  if (error !== undefined) throw new Error(error);
  const fields = new Fields(greeting.subarray(5));
  fields.string();
  const info = fields.take(44);
  let nonce: Buffer = Buffer.concat([info.subarray(4, 12), info.subarray(31, 43)]);
  const usesTls = (info.readUInt16LE(13) & CLIENT_SSL) !== 0;
  const header = Buffer.alloc(32);
  header.writeUInt32LE(CAPABILITIES | (usesTls ? CLIENT_SSL : 0));
  header[8] = UTF8MB4;
  let sequence = 0;
  const send = async (...parts: (string | Buffer)[]): Promise<Buffer> => {
    const { bytes } = await checked(client.query)(encodePacket(++sequence, ...parts));
    sequence = bytes[3] ?? sequence;
    return bytes.subarray(4);
  };
  if (usesTls) await send(header).then(client.startTls);
  else if (url.searchParams.has('ssl')) throw new Error('the server does not offer TLS');
  const plugin = fields.string();
  const token = scramble(plugin, password, nonce);
  let reply = await send(header, `${user}\0`, Buffer.of(token.length), token, `${plugin}\0`);
  if (reply[0] === 0xfe) {
    const change = new Fields(reply.subarray(1));
    const userPlugin = change.string();
    nonce = change.take(20);
    reply = await send(scramble(userPlugin, password, nonce));
  }
  // caching_sha2_password asks for the password itself until the server has cached it.
  if (!reply.equals(Buffer.of(1, 4))) return;
  const secret = Buffer.from(`${password}\0`);
  const key = usesTls ? null : (await send(Buffer.of(2))).subarray(1);
  await send(key === null ? secret : publicEncrypt(key, xor(secret, nonce)));
}

/** MySQL's status report omits transactions that have not written yet. */
const LOCK_WAITS = `select processlist_id from performance_schema.data_lock_waits
  join performance_schema.threads on thread_id = requesting_thread_id`;

/** Returns the sessions that wait for a row lock, or null if the user may not see them. */
async function findRowLockWaits(client: Client, isMariadb: boolean): Promise<number[] | null> {
  // The lock tables of information_schema are cached for 100 ms, so neither query uses them.
  const { rows = [], error } = await client.query(
    encodeQuery(isMariadb ? 'show engine innodb status' : LOCK_WAITS),
  );
  if (error !== undefined) return null;
  if (!isMariadb) return rows.map(([id]) => Number(id));
  const transactions = (rows[0]?.[2] ?? '').split('---TRANSACTION').slice(1);
  return transactions.map((text) => Number(/^LOCK WAIT [^]*? thread id (\d+)/m.exec(text)?.[1]));
}

export async function createMysqlInspector(client: Client, url: URL): Promise<LockInspector> {
  await logIn(client, url);
  const query = checked(client.query);
  const isMariadb = (await client.greeting).bytes.includes('MariaDB');
  const seesLocks = (await findRowLockWaits(client, isMariadb)) !== null;
  await client.query(encodeQuery('set session lock_wait_timeout = 1'));
  return {
    hasSessions: true,
    limit: seesLocks
      ? undefined
      : {
          code: 'hidden-lock-waits',
          detail: isMariadb ? 'the PROCESS privilege' : 'SELECT on performance_schema',
        },
    read: async ([sql = '']) => (await query(encodeQuery(sql))).rows ?? [],
    async inspect(ids, quietMs) {
      const { rows = [] } = await query(encodeQuery('show processlist'));
      const rowLockWaits = await findRowLockWaits(client, isMariadb);
      const isBlocked = (id: number, command: unknown, state: unknown): boolean =>
        rowLockWaits?.includes(id) === true ||
        (quietMs >= STATE_DELAY_MS && /^(User|Waiting for .*) lock$/.test(String(state))) ||
        (rowLockWaits === null && quietMs >= BLOCKED_GUESS_MS && command !== 'Sleep');
      return new Map(
        rows.flatMap(([id, , , , command, , state]) =>
          ids.includes(Number(id))
            ? [[Number(id), isBlocked(Number(id), command, state) ? [] : 'running']]
            : [],
        ),
      );
    },
    unblock: (id) => client.query(encodeQuery(`kill query ${id}`)),
  };
}
