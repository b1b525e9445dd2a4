/**
 * One service, written with each SQL library. `deposit(id, locks)` reads a balance and writes it back
 * in a transaction. Without `locks`, it loses updates.
 */

import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import pg from 'pg';

export interface Bank {
  deposit(id: string, locks: boolean): Promise<number>;
  close(): unknown;
}

export const SCHEMA = 'create table accounts (id varchar(10) primary key, balance int not null)';
export const ROWS = "insert into accounts values ('a', 0), ('b', 0)";

export async function inTransaction<T>(
  pool: pg.Pool,
  work: (client: pg.PoolClient) => Promise<T>,
  begin = 'begin',
): Promise<T> {
  const client = await pool.connect();
  try {
    await client.query(begin);
    const result = await work(client);
    await client.query('commit');
    return result;
  } catch (error) {
    await client.query('rollback');
    throw error;
  } finally {
    client.release();
  }
}

export async function increment(
  db: pg.Pool | pg.PoolClient,
  id: string,
  suffix = '',
): Promise<number> {
  const { rows } = await db.query(`select balance from accounts where id = $1${suffix}`, [id]);
  await db.query('update accounts set balance = $2 where id = $1', [id, rows[0].balance + 1]);
  return rows[0].balance + 1;
}

async function knex(client: string, url: string): Promise<Bank> {
  const db = (await import('knex')).default({ client, connection: url });
  return {
    deposit: (id, locks) =>
      db.transaction(async (tx) => {
        const query = tx('accounts').where({ id }).first();
        const { balance } = await (locks ? query.forUpdate() : query);
        await tx('accounts')
          .where({ id })
          .update({ balance: balance + 1 });
        return balance + 1;
      }),
    close: () => db.destroy(),
  };
}

async function typeorm(type: 'postgres' | 'mariadb', url: string): Promise<Bank> {
  const { DataSource, EntitySchema } = await import('typeorm');
  const accounts = new EntitySchema<{ id: string; balance: number }>({
    name: 'accounts',
    columns: { id: { type: String, primary: true }, balance: { type: Number } },
  });
  const db = await new DataSource({ type, url, entities: [accounts] }).initialize();
  return {
    deposit: (id, locks) =>
      db.transaction(async (tx) => {
        const lock = locks && ({ lock: { mode: 'pessimistic_write' } } as const);
        const account = await tx.findOneOrFail(accounts, { where: { id }, ...lock });
        return (await tx.save(accounts, { id, balance: account.balance + 1 })).balance;
      }),
    close: () => db.destroy(),
  };
}

async function mysql2(url: string, method: 'query' | 'execute'): Promise<Bank> {
  const pool = (await import('mysql2/promise')).createPool(url);
  return {
    async deposit(id, locks) {
      const connection = await pool.getConnection();
      const send = connection[method as 'query'].bind(connection);
      await connection.beginTransaction();
      const [rows] = await send(
        `select balance from accounts where id = ?${locks ? ' for update' : ''}`,
        [id],
      );
      const balance = (rows as [{ balance: number }])[0].balance + 1;
      await send('update accounts set balance = ? where id = ?', [balance, id]);
      await connection.commit();
      connection.release();
      return balance;
    },
    close: () => pool.end(),
  };
}

const PRISMA_SCHEMA = `generator client {
  provider = "prisma-client-js"
  output = "client"
}
datasource db {
  provider = "postgresql"
}
model accounts {
  id String @id
  balance Int
}`;

interface PrismaTransaction {
  $queryRaw(text: TemplateStringsArray, id: string): Promise<unknown>;
  accounts: Record<'findUniqueOrThrow' | 'update', (query: object) => Promise<{ balance: number }>>;
}

async function prisma(url: string): Promise<Bank> {
  const require = createRequire(import.meta.url);
  // The client must be next to Prisma's dependencies, and `resolve` may return the link to Prisma.
  const cache = join(realpathSync.native(require.resolve('prisma/package.json')), '../../.cache');
  mkdirSync(cache, { recursive: true });
  const cwd = mkdtempSync(join(cache, 'prisma-'));
  writeFileSync(join(cwd, 'schema.prisma'), PRISMA_SCHEMA);
  // `generate` does not run the schema engine, but would download it if no path were given.
  const env = { CHECKPOINT_DISABLE: '1', PRISMA_SCHEMA_ENGINE_BINARY: process.execPath, HOME: cwd };
  execFileSync(process.execPath, [require.resolve('prisma/build/index.js'), 'generate'], {
    cwd,
    env,
    stdio: 'pipe',
  });
  const { PrismaClient } = require(join(cwd, 'client'));
  const { PrismaPg } = await import('@prisma/adapter-pg');
  const db = new PrismaClient({ adapter: new PrismaPg({ connectionString: url }) });
  return {
    deposit: (id, locks) =>
      db.$transaction(async (tx: PrismaTransaction) => {
        if (locks) await tx.$queryRaw`select 1 from accounts where id = ${id} for update`;
        const { balance } = await tx.accounts.findUniqueOrThrow({ where: { id } });
        return (await tx.accounts.update({ where: { id }, data: { balance: balance + 1 } }))
          .balance;
      }),
    close: () => db.$disconnect().then(() => rmSync(cwd, { recursive: true })),
  };
}

export const POSTGRES_LIBRARIES: Record<string, (url: string) => Promise<Bank>> = {
  async pg(connectionString) {
    const pool = new pg.Pool({ connectionString });
    return {
      deposit: (id, locks) =>
        inTransaction(pool, (client) => increment(client, id, locks ? ' for update' : '')),
      close: () => pool.end(),
    };
  },
  async 'postgres.js'(url) {
    const sql = (await import('postgres')).default(url);
    return {
      deposit: (id, locks) =>
        sql.begin(async (tx) => {
          const [row] =
            await tx`select balance from accounts where id = ${id} ${locks ? tx`for update` : tx``}`;
          await tx`update accounts set balance = ${row?.['balance'] + 1} where id = ${id}`;
          return row?.['balance'] + 1;
        }),
      close: () => sql.end(),
    };
  },
  knex: (url) => knex('pg', url),
  async Kysely(connectionString) {
    const { Kysely, PostgresDialect } = await import('kysely');
    const dialect = new PostgresDialect({ pool: new pg.Pool({ connectionString }) });
    const db = new Kysely<{ accounts: { id: string; balance: number } }>({ dialect });
    return {
      deposit: (id, locks) =>
        db.transaction().execute(async (tx) => {
          const query = tx.selectFrom('accounts').select('balance').where('id', '=', id);
          const { balance } = await (locks ? query.forUpdate() : query).executeTakeFirstOrThrow();
          await tx
            .updateTable('accounts')
            .set({ balance: balance + 1 })
            .where('id', '=', id)
            .execute();
          return balance + 1;
        }),
      close: () => db.destroy(),
    };
  },
  async Drizzle(url) {
    const { eq } = await import('drizzle-orm');
    const { integer, pgTable, text } = await import('drizzle-orm/pg-core');
    const accounts = pgTable('accounts', { id: text(), balance: integer().notNull() });
    const db = (await import('drizzle-orm/node-postgres')).drizzle(url);
    return {
      deposit: (id, locks) =>
        db.transaction(async (tx) => {
          const query = tx.select().from(accounts).where(eq(accounts.id, id));
          const [account] = await (locks ? query.for('update') : query);
          const balance = Number(account?.balance) + 1;
          await tx.update(accounts).set({ balance }).where(eq(accounts.id, id));
          return balance;
        }),
      close: () => db.$client.end(),
    };
  },
  TypeORM: (url) => typeorm('postgres', url),
  Prisma: prisma,
};

export const MYSQL_LIBRARIES: Record<string, (url: string) => Promise<Bank>> = {
  'mysql2 with query': (url) => mysql2(url, 'query'),
  'mysql2 with execute': (url) => mysql2(url, 'execute'),
  knex: (url) => knex('mysql2', url),
  TypeORM: (url) => typeorm('mariadb', url),
};
