// Runs the isolation examples against real PostgreSQL and MariaDB servers.

import pg from 'pg';
import { afterEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { startPostgres } from '../../../checker/test/race/services/servers.ts';
import { runCampaign } from '../../../src/index.ts';
import { missing } from '../../setup/prerequisites.ts';

afterEach(() => vi.unstubAllEnvs());

const EXAMPLES = {
  postgres: () => import('../../../examples/postgres-isolation.ts'),
  mariadb: () => import('../../../examples/mysql-isolation.ts'),
};

async function campaign(
  name: keyof typeof EXAMPLES,
  level: string,
  casesMax: number,
  shrink = false,
) {
  vi.stubEnv('LEVEL', level).resetModules();
  const { system } = await EXAMPLES[name]();
  return runCampaign({ system, seed: 1, casesMax, shrink, findingsMax: shrink ? 1 : 10 });
}

const anomaliesOf = async (...args: Parameters<typeof campaign>) =>
  (await campaign(...args)).findings
    .map(({ anomaly, record }) => `${anomaly} ${record.judgement.explanation}`)
    .join('\n');

for (const name of ['postgres', 'mariadb'] as const) {
  it.skipIf(missing(name))(`${name} passes at serializable`, async () => {
    expect((await campaign(name, 'serializable', 6)).verdicts).toMatchObject({
      linearizable: 6,
      unknown: 0,
    });
  });
}

it.skipIf(missing('mariadb'))('finds a lost update at the repeatable read of MariaDB', async () => {
  expect(await anomaliesOf('mariadb', 'repeatable read', 15)).toMatch(
    /^isolation:(lost-update|G-single lost update)/m,
  );
});

describe.skipIf(missing('postgres'))('PostgreSQL', () => {
  it('has G-single at read committed', async () => {
    expect(await anomaliesOf('postgres', 'read committed', 10)).toMatch(/^isolation:G-single/m);
  });

  it('has write skew at repeatable read, and the printed statements reproduce it', async () => {
    let finding;
    // Shrinking in real time sometimes leaves too many transactions for a complete script.
    for (let attempt = 0; attempt < 4; attempt++) {
      [finding] = (await campaign('postgres', 'repeatable read', 60, true)).findings;
      if (!finding?.record.judgement.explanation.includes('among others')) break;
    }
    expect(finding?.anomaly).toBe('isolation:G2-item');
    const script = [
      ...String(finding?.record.judgement.explanation).matchAll(/\/\* (T\d+) \*\/ (.*);(.*)/g),
    ];
    const server = await startPostgres();
    const clients = new Map<unknown, pg.Client>();
    onTestFinished(() =>
      Promise.all([...clients.values()].map((client) => client.end())).then(() => server.stop()),
    );
    for (const name of new Set(script.map(([, each]) => each))) {
      clients.set(name, new pg.Client(server.url));
      await clients.get(name)?.connect();
    }
    await clients.get('T1')?.query('create table lists (id int primary key, items text)');
    expect(
      script.filter(([, , , note]) => note?.includes('returns')).length,
    ).toBeGreaterThanOrEqual(2);
    const pending = new Map<unknown, unknown>();
    for (const [, name, sql = '', note = ''] of script) {
      await pending.get(name);
      const list = /returns \[(.*)\]/.exec(note)?.[1];
      const response = clients
        .get(name)
        ?.query(sql)
        .then(({ rows }) => {
          if (list !== undefined) expect(String(rows[0]?.items ?? '').trim(), sql).toBe(list);
        });
      pending.set(name, response);
      await Promise.race([response, new Promise((resolve) => setTimeout(resolve, 1_000))]);
    }
    await Promise.all(pending.values());
  });
});
