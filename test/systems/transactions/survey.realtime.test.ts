// Runs `linlab isolation` against real PostgreSQL and MariaDB servers.

import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { TestServer } from '../../support/database-servers.ts';
import { startMariadb, startPostgres } from '../../support/database-servers.ts';
import { isolationSchema } from '../../../src/schemas/isolation.ts';
import { databaseAt } from '../../../src/systems/transactions/database.ts';
import { surveyIsolation } from '../../../src/systems/transactions/survey.ts';
import { createCliHarness } from '../../cli/cli-harness.ts';
import { missing } from '../../support/prerequisites.ts';
import { expectScriptResults } from './paste-script.ts';

const cli = createCliHarness();
afterAll(cli.clear);

/** Hermitage's results, except for the first `writes`: it has no OTV test in which the observer writes. */
const TABLES = {
  postgres: `read committed no no no no no yes yes yes yes yes
    repeatable read no no no no no no no no yes yes
    serializable no no no no no no no no no no`,
  mariadb: `read uncommitted no yes yes yes yes yes yes yes yes yes
    read committed no no no no no yes yes yes yes yes
    repeatable read no no no no writes writes yes writes yes yes
    serializable no no no no no no no no no no`,
};

const squeeze = (text: string) => text.replaceAll(/\s+/g, ' ');

for (const [name, start] of [
  ['postgres', startPostgres],
  ['mariadb', startMariadb],
] as const) {
  describe.skipIf(missing(name))(name, () => {
    let server: TestServer;
    const query = async (sql: string) => {
      const connection = await databaseAt(server.url, cli.folder).connect();
      return connection.query(sql).finally(() => connection.close());
    };
    const expectOnlyUserTable = async () =>
      expect(
        await query(
          "select table_name as name from information_schema.tables where table_name like 'linlab%'",
        ),
      ).toEqual([{ name: 'linlab_lists' }]);
    beforeAll(async () => {
      server = await start();
      await query('create table linlab_lists (id int)');
      return () => server.stop();
    }, 120_000);

    it("prints Hermitage's table, with scripts that reproduce, and drops its tables", async () => {
      const { code, stdout } = await cli.run('isolation', server.url);
      expect(squeeze(stdout)).toContain(squeeze(TABLES[name]));
      expect(code).toBe(0);
      await expectOnlyUserTable();
      const scripts = stdout.split('\n\n').filter((block) => block.startsWith('--'));
      expect(scripts).toHaveLength(name === 'postgres' ? 12 : 20);
      for (const script of scripts) await expectScriptResults(server.url, script);
    });

    it('needs --allow-remote for a non-loopback address, and cleans up after an interrupt', async () => {
      // This address is not a loopback address, but still leads to the test's own server.
      const url = server.url.replace('127.0.0.1', '0.0.0.0');
      for (const each of [
        url,
        `${server.url}?host=0.0.0.0`,
        server.url.replace(/@[\d.]+:(\d+)(.*)/, '@$2?host=0.0.0.0&port=$1'),
      ]) {
        const { code, stderr } = await cli.run('isolation', each);
        expect([code, stderr]).toEqual([254, expect.stringContaining('--allow-remote')]);
        expect(stderr).not.toContain('sesame');
      }
      const interrupted = { listenForInterrupt: () => AbortSignal.abort() };
      const { code, stdout } = await cli.runWith(
        interrupted,
        'isolation',
        url,
        '--allow-remote',
        '--json',
      );
      expect([code, isolationSchema.parse(JSON.parse(stdout)).cells[0]?.result]).toEqual([
        130,
        'unknown',
      ]);
      await expectOnlyUserTable();
    });

    it('does not count an unsupported level as prevention', async () => {
      const database = databaseAt(server.url, cli.folder);
      const { cells } = await surveyIsolation(
        { ...database, begin: () => database.begin('unheard of') },
        new AbortController().signal,
      );
      expect([...new Set(cells.map(({ result }) => result))]).toEqual(['unknown']);
      await expectOnlyUserTable();
    });
  });
}
