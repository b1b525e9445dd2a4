/** Tests the scheduling of PostgreSQL's locks, isolation levels, generated values and faults. */

// @module-tag sampled

import { randomUUID } from 'node:crypto';
import { Readable } from 'node:stream';
import * as fc from 'fast-check';
import pg from 'pg';
import postgres from 'postgres';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { missing } from '../../../../test/support/prerequisites.ts';
import type { RaceError, RaceOptions } from '../../../src/race/index.ts';
import { race } from '../../../src/race/index.ts';
import { runs } from '../../../../test/support/runs.ts';
import { messageOf } from '../message-of.ts';
import { DISGUISES } from './counters.ts';
import { useFewSamples } from './few-samples.ts';
import {
  PASSED,
  SEARCH,
  SMALL,
  directed,
  faultAt,
  key,
  pausedAt,
  sleep,
  unwrapped,
} from './search.ts';
import type { TestServer } from '../../../../test/support/database-servers.ts';
import { startPostgres } from '../../../../test/support/database-servers.ts';
import { ROWS, SCHEMA, inTransaction, increment } from './sql-libraries.ts';

type Service = { op(id: string): unknown };

const LOST_UPDATE = pausedAt('pg.update.accounts');
const OVERLAP = pausedAt('pg.update.accounts', {});
const ONE_CALL = directed('[["op","a"]]');

describe.skipIf(missing('postgres'))('race with PostgreSQL', () => {
  let server: TestServer;
  let pool: pg.Pool;
  const openPool = (options: pg.PoolConfig = {}) => {
    const created = new pg.Pool({ connectionString: server.url, ...options });
    return created.on('error', () => {}).on('connect', (client) => client.on('error', () => {}));
  };
  const reset = () => pool.query('update accounts set balance = 0; delete from users');
  const raceOn = (op: Service['op'], options: Partial<RaceOptions<Service>> = {}) =>
    race({
      ...SEARCH,
      clients: runs(3, 2),
      services: [server.url],
      reset,
      object: () => ({ op }),
      calls: { op: [key] },
      ...options,
    });
  const search = (...args: Parameters<typeof raceOn>) => messageOf(raceOn(...args));
  const add = (db: pg.Pool | pg.PoolClient, id: string) =>
    db.query('update accounts set balance = balance + 1 where id = $1 returning balance', [id]);

  beforeAll(async () => {
    server = await startPostgres({ tls: true });
    pool = openPool();
    await pool.query(`${SCHEMA}; ${ROWS}`);
    await pool.query(
      'create table users (number serial, name text unique, token uuid default gen_random_uuid(), at timestamptz default now())',
    );
  });
  afterAll(() => pool.end().then(() => server.stop()));

  describe('locks and isolation', () => {
    useFewSamples();

    it('shows statements, parameters, rows, lock waits and source lines, and replays them', async () => {
      const op = (id: string) => inTransaction(pool, (client) => increment(client, id));
      const error = (await raceOn(op, SMALL).catch((thrown) => thrown)) as RaceError;
      expect(error.message.match(/op\("a"\)/g)).toHaveLength(3);
      expect(error.message).toContain('select balance from accounts where id = $1 ["a"]');
      expect(error.message).toContain('⇒ {balance: 0}');
      expect(error.message).toMatch(/\(at \S*sql-libraries\.ts:\d+/);
      const replay = '[["op","a"]] [["op","a"]] @ A1 B1 A1:pg.commit?';
      expect(await search(op, { replay })).toContain('(waits for a lock held by A)');
      expect(await search(op, { replay: String(error.replay) })).toMatch(/^not linearizable/);
    });

    it.each([
      'pg_advisory_xact_lock(hashtext($1))',
      'balance from accounts where id = $1 for update',
    ])('passes with select %s', async (lock) => {
      const op = (id: string) =>
        inTransaction(pool, (client) =>
          client.query(`select ${lock}`, [id]).then(() => increment(client, id)),
        );
      expect(await search(op, OVERLAP)).toBe(PASSED);
    });

    it('reports a deadlock, and passes when locks are taken in a fixed order', async () => {
      const transfer = (isOrdered: boolean) => (id: string) =>
        inTransaction(pool, async (client) => {
          for (const each of id === 'a' || isOrdered ? 'ab' : 'ba') await add(client, each);
          return 'done';
        });
      expect(await search(transfer(false), { clients: 2 })).toMatch(
        /throws error: deadlock detected[^]*take locks in a fixed order/,
      );
      expect(await search(transfer(true), pausedAt('pg.commit', {}))).toBe(PASSED);
    });

    it('finds write skew under repeatable read, and passes serializable with retries', async () => {
      const claim = (level: string) => async (id: string) => {
        const attempt = async (client: pg.PoolClient) => {
          const { rows } = await client.query('select sum(balance) from accounts');
          return rows[0].sum === '0' && Boolean(await add(client, id));
        };
        for (;;) {
          const result = await inTransaction(pool, attempt, `begin isolation level ${level}`).catch(
            ({ code }) => code,
          );
          if (result !== '40001') return result;
        }
      };
      const skew = '[["op","a"]] [["op","b"]] @ A1 B1 A1:pg.commit?';
      expect(await search(claim('repeatable read'), directed(skew, { clients: 2 }))).toContain(
        'Expected false, but got true',
      );
      expect(await search(claim('serializable'), directed(skew))).toBe(PASSED);
    });

    it('reports the call that waits forever for a lock that was never released', async () => {
      const leaky = openPool({ max: 50 });
      const clients: pg.PoolClient[] = [];
      const op = async (id: string) => {
        const client = await leaky.connect();
        clients.push(client);
        await client.query('begin').then(() => add(client, id));
      };
      const options = {
        ...directed('[["op","a"],["op","a"]]'),
        reference: () => ({ op() {} }),
        reset: () => (clients.splice(0).forEach((client) => client.release()), reset()),
      };
      expect(await search(op, options)).toMatch(
        /should return but never does[^]*waits for a lock held by/,
      );
      await options.reset();
      await leaky.end();
    });

    it('reports a deadlock on an exhausted pool', async () => {
      const small = openPool({ max: 2 });
      const op = (id: string) => inTransaction(small, () => add(small, id));
      expect(await search(op, pausedAt('pg.begin', {}))).toMatch(
        /should return but never does[^]*such as a pooled connection/,
      );
    });

    it(
      'does not let a slow statement expire a timeout of the application',
      { tags: 'search' },
      async () => {
        const slowAdd = (id: string) =>
          pool.query('select pg_sleep(0.03)').then(() => add(pool, id));
        const op = (id: string) => Promise.race([slowAdd(id), sleep(20).then(() => 'timeout')]);
        expect(await search(op, { lateMs: 0, runs: 20, clients: 2 })).toBe(PASSED);
      },
    );
  });

  it("keeps the application's clock in step with the server's", async () => {
    const op = async () => {
      const before = Date.now();
      await sleep(15);
      const { rows } = await pool.query('select $1 <= now() as due, now()', [new Date()]);
      return rows[0].due && rows[0].now <= new Date() && Date.now() - before >= 15;
    };
    expect(await search(op, { ...ONE_CALL, reference: () => ({ op: () => true }) })).toBe(PASSED);
  });

  describe('protocol features', () => {
    useFewSamples();

    it('shows a statement that was prepared on a connection before the race', async () => {
      const client = new pg.Client(server.url);
      await client.connect();
      const read = (id: string) =>
        client.query({
          name: 'read',
          text: 'select balance from accounts where id = $1',
          values: [id],
        });
      await read('a');
      const op = async (id: string) => {
        const balance = (await read(id)).rows[0].balance + 1;
        await client.query('update accounts set balance = $2 where id = $1', [id, balance]);
        return balance;
      };
      expect(await search(op, SMALL)).toContain('select balance from accounts where id = $1 ["a"]');
      expect((await client.query('show deadlock_timeout')).rows).toEqual([
        { deadlock_timeout: '1s' },
      ]);
      await client.end();
    });

    it('schedules pipelines, cursors and COPY', async () => {
      const sql = postgres(server.url);
      const op = (id: string) =>
        sql.begin(async (tx) => {
          await Promise.all([
            tx`lock table accounts`,
            tx`update accounts set balance = balance + 1 where id = ${id}`,
          ]);
          const copy = await tx`copy users (name) from stdin`.writable();
          await new Promise((resolve) =>
            Readable.from([`${randomUUID()}\n`])
              .pipe(copy)
              .on('finish', resolve),
          );
          const balances = [];
          for await (const [row] of tx`select balance from accounts order by id`.cursor(1))
            balances.push(row);
          return balances;
        });
      expect(await search(op, pausedAt('pg.commit', {}))).toBe(PASSED);
      await sql.end();
    });

    it('schedules TLS connections', async () => {
      const secure = openPool({ ssl: { rejectUnauthorized: false } });
      const message = await search((id) => increment(secure, id), LOST_UPDATE);
      expect(message).toContain('Expected 2, but got 1');
      expect(
        await search(
          (id) => inTransaction(secure, (client) => increment(client, id, ' for update')),
          OVERLAP,
        ),
      ).toBe(PASSED);
      await secure.end();
    });

    it('explores all interleavings of listed calls', async () => {
      const exhaustive = [[['op', 'a']], [['op', 'a']]] as const;
      const result = await raceOn((id) => add(pool, id), { exhaustive, runs: 1000 });
      expect(result.complete).toBe(true);
      expect(await search((id) => increment(pool, id), { exhaustive, runs: 1000 })).toMatch(
        /^not linearizable/,
      );
    });
  });

  describe('generated values', () => {
    const find = async (name: string) =>
      (await pool.query('select * from users where name = $1', [name])).rows[0];
    const signUp = async (name: string) =>
      (await find(name)) ??
      (
        await pool.query(
          'insert into users (name) values ($1) on conflict do nothing returning *',
          [name],
        )
      ).rows[0] ??
      find(name);
    const restart = {
      reset: () => reset().then(() => pool.query("select setval('users_number_seq', 1, false)")),
    };

    it('passes rows with serial numbers, UUIDs and timestamps', async () => {
      expect(await search(signUp)).toBe(PASSED);
    });

    it('passes serial numbers that have gaps only under concurrency', async () => {
      const options = { ...restart, ...pausedAt('pg.insert.users', {}) };
      expect(await search(async (name) => (await signUp(name)).number, options)).toBe(PASSED);
      expect(await search(async (name) => `/users/${(await signUp(name)).number}`, options)).toBe(
        PASSED,
      );
    });

    it('passes tokens and times that the application generates', async () => {
      const op = async (id: string) => ({
        ...(await add(pool, id)).rows[0],
        token: randomUUID(),
        at: Date.now(),
        code: Math.random().toString(36),
      });
      expect(await search(op)).toBe(PASSED);
    });

    it('finds two tokens where there should be one', async () => {
      const op = async (name: string) =>
        (await find(name)) ??
        (
          await pool.query(
            'insert into users (name) values ($1) on conflict (name) do update set token = default returning *',
            [name],
          )
        ).rows[0];
      expect(await search(op, pausedAt('pg.insert.users'))).toMatch(/^not linearizable/);
    });

    it.each(DISGUISES)('finds a lost update in %s', async (_, format) => {
      expect(await search((id) => increment(pool, id).then(format), LOST_UPDATE)).toMatch(
        /^not linearizable/,
      );
    });

    it('passes timestamps in whole seconds', { tags: 'search' }, async () => {
      const op = async (id: string) => [
        (await add(pool, id)).rows,
        Math.floor(Date.now() / 1000) + 3600,
      ];
      expect(await search(op, { runs: runs(200, 20) })).toBe(PASSED);
    });

    it('shows an entity by its toJSON', async () => {
      const op = async (id: string) => {
        const balance = await increment(pool, id);
        return new (class Wallet {
          async save() {}
          toJSON() {
            return { balance };
          }
        })();
      };
      const message = await search(op, LOST_UPDATE);
      expect(message).toContain('Expected {"balance":2}, but got {"balance":1}');
    });

    it('does not take a fixed text for a generated one', async () => {
      const op = async (id: string) =>
        (await increment(pool, id)) === 1 ? randomUUID().slice(-8) : 'reserved';
      expect(await search(op, LOST_UPDATE)).toContain('Expected "reserved", but got');
    });

    it('does not take a count for a serial number', async () => {
      const op = async (name: string) => (await signUp(name), increment(pool, name));
      expect(await search(op, { ...restart, ...LOST_UPDATE })).toContain('Expected 2, but got 1');
    });

    it('names the value that `reset` does not restore', async () => {
      expect(await search((id) => add(pool, id), { reset() {} })).toMatch(
        /op\.rows\[\]\.balance is \d+ in one execution.*`reset` restores/,
      );
    });
  });

  describe('invariant', () => {
    useFewSamples();

    const invariant: RaceOptions<Service>['invariant'] = async (_, calls) => {
      const { rows } = await pool.query('select sum(balance)::int from accounts');
      expect(rows[0].sum).toBe(calls.filter(({ status }) => status === 'returned').length);
    };

    it('finds a lost update that no result shows', async () => {
      const message = await search(async (id) => void (await increment(pool, id)), {
        ...LOST_UPDATE,
        invariant,
      });
      expect(message).toMatch(/^the invariant does not hold: AssertionError: expected 1 to be 2/);
      expect(message).not.toContain('sum(balance)');
    });

    it('does not compare results', async () => {
      expect(await search((id) => add(pool, id).then(Math.random), { ...OVERLAP, invariant })).toBe(
        PASSED,
      );
    });
  });

  describe('faults', () => {
    useFewSamples();

    const failing = (...fails: ('refused' | 'lost' | 'unanswered')[]) => ({
      services: [{ url: server.url, fails }],
      runs: runs(60, 20),
    });
    const deposit = (db: pg.Pool) => (id: string) =>
      inTransaction(db, async (client) => (await add(client, id)).rows[0].balance);

    it('finds a retry that repeats a transaction after the connection is lost after COMMIT', async () => {
      const op = (id: string) => deposit(pool)(id).catch(() => deposit(pool)(id));
      expect(await search(op, { ...failing('refused'), ...faultAt('pg.commit?/refused') })).toBe(
        PASSED,
      );
      const message = unwrapped(await search(op, failing('lost')));
      expect(message).toMatch(/commit, response lost .*⇒ connection lost after/);
    });

    it('allows either outcome of a call that throws after a fault', async () => {
      expect(await search(deposit(pool), failing('refused', 'lost'))).toBe(PASSED);
    });

    it('finds two statements that are not in a transaction', async () => {
      const op = async () => void [await add(pool, 'a'), await add(pool, 'b')];
      const invariant = async () =>
        (await pool.query('select distinct balance from accounts')).rowCount === 1;
      const second = faultAt('pg.update.accounts?*2/refused');
      expect(await search(op, { ...failing('refused'), ...second, invariant })).toMatch(
        /^the invariant does not hold: it returned false/,
      );
    });

    it('reports that a lost connection would end a process without an error listener', async () => {
      const bare = new pg.Pool({ connectionString: server.url });
      expect(
        await search(deposit(bare), { ...failing('lost'), ...faultAt('pg.update.accounts?/lost') }),
      ).toMatch(/^uncaught error: Error: read ECONNRESET[^]*'error' listener/);
      await bare.end();
    });

    it("reports a request without a timeout, and fires the driver's timeout in virtual time", async () => {
      const options = { ...failing('unanswered'), ...faultAt('pg.update.accounts=/lost') };
      expect(await search((id) => add(pool, id), options)).toMatch(
        /never does[^]*response lost[^]*has no timeout/,
      );
      const impatient = openPool({ query_timeout: 600_000 });
      expect(await search((id) => add(impatient, id), options)).toBe(PASSED);
      await impatient.end();
    });
  });

  it('passes arguments of any length and alphabet', async () => {
    const text = fc
      .string({ unit: 'grapheme' })
      .map((part) => part.replaceAll('\0', '').repeat(5_000));
    const op = async (value: string) =>
      (await pool.query('select $1::text as value', [value])).rows[0].value === value;
    expect(await search(op, { calls: { op: [text] }, reference: () => ({ op: () => true }) })).toBe(
      PASSED,
    );
  });
});
