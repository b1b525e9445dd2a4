/** Tests each SQL library with a service that loses updates, and with its fix. */

// @module-tag sampled

import { createPool } from 'mysql2/promise';
import pg from 'pg';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { missing } from '../../../../test/support/prerequisites.ts';
import { race } from '../../../src/race/index.ts';
import { deepOnly } from '../../../../test/support/runs.ts';
import { messageOf } from '../message-of.ts';
import { useFewSamples } from './few-samples.ts';
import { PASSED, SEARCH, SMALL, key, pausedAt } from './search.ts';
import type { TestServer } from '../../../../test/support/database-servers.ts';
import { startMariadb, startPostgres } from '../../../../test/support/database-servers.ts';
import { MYSQL_LIBRARIES, POSTGRES_LIBRARIES, ROWS, SCHEMA } from './sql-libraries.ts';

interface Admin {
  query(sql: string): Promise<unknown>;
  end(): Promise<unknown>;
}

const DATABASES = [
  [
    'postgres',
    startPostgres,
    (url: string): Admin => new pg.Pool({ connectionString: url }),
    POSTGRES_LIBRARIES,
  ],
  ['mariadb', startMariadb, (url: string): Admin => createPool(url), MYSQL_LIBRARIES],
] as const;

/** These libraries use the drivers that the gate tests, and take seconds to load. */
const SLOW_TO_LOAD = new Set(['Drizzle', 'TypeORM', 'Prisma']);

useFewSamples();

for (const [name, start, connect, libraries] of DATABASES) {
  describe.skipIf(missing(name))(`SQL libraries on ${name}`, () => {
    let server: TestServer;
    let admin: Admin;
    beforeAll(async () => {
      server = await start();
      admin = connect(server.url);
      await admin.query(SCHEMA);
      await admin.query(ROWS);
    });
    afterAll(() => admin.end().then(() => server.stop()));

    const all = Object.entries(libraries);
    const [tested = all.filter(([library]) => !SLOW_TO_LOAD.has(library))] = deepOnly(all);
    it.each(tested)('%s loses an update only without a row lock', async (_, open) => {
      const bank = await open(server.url);
      const search = (locks: boolean) =>
        messageOf(
          race({
            ...SEARCH,
            services: [server.url],
            reset: () => admin.query('update accounts set balance = 0'),
            object: () => ({ op: (id: string) => bank.deposit(id, locks) }),
            calls: { op: [key] },
            ...pausedAt(
              `${name === 'postgres' ? 'pg' : 'mysql'}.update.accounts`,
              locks ? {} : SMALL,
            ),
          }),
        );
      const message = await search(false);
      expect(message).toMatch(/^not linearizable: .* Expected 2, but got 1/);
      expect(message).toMatch(/balance: 0\}/);
      expect(message).toMatch(/\(at \S*sql-libraries\.ts:\d+/);
      expect(message.match(/^ +\[\d\] [AB]: (select|update) /gim)).toHaveLength(4);
      expect(await search(true)).toBe(PASSED);
      await bank.close();
    });
  });
}
