// Runs the isolation examples against real PostgreSQL and MariaDB servers.

// @module-tag own-process

import { afterEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { startMariadb, startPostgres } from '../../support/database-servers.ts';
import type { CampaignOptions, Scenario } from '../../../src/index.ts';
import { checkRun, runCampaign } from '../../../src/index.ts';
import { missing } from '../../support/prerequisites.ts';
import { expectScriptResults } from './paste-script.ts';

afterEach(() => vi.unstubAllEnvs());

const EXAMPLES = {
  postgres: () => import('../../../examples/postgres-isolation.ts'),
  mariadb: () => import('../../../examples/mysql-isolation.ts'),
};

const CREATE = '/* T1 */ create table lists (id int primary key, items text);\n';

async function campaign(
  name: keyof typeof EXAMPLES,
  level: string,
  casesMax: number,
  options: Partial<CampaignOptions> = {},
) {
  vi.stubEnv('LEVEL', level).resetModules();
  const { system } = await EXAMPLES[name]();
  return runCampaign({ system, seed: 1, casesMax, shrink: false, findingsMax: 10, ...options });
}

/** Runs a campaign until it reports the anomaly. */
async function expectAnomaly(
  pattern: RegExp,
  ...[name, level, casesMax, options]: Parameters<typeof campaign>
) {
  const found = new AbortController();
  let anomalies = '';
  await campaign(name, level, casesMax, {
    ...options,
    signal: found.signal,
    onFinding({ anomaly, record }) {
      anomalies += `${anomaly} ${record.judgement.explanation}\n`;
      if (pattern.test(anomalies)) found.abort();
    },
  });
  expect(anomalies).toMatch(pattern);
}

for (const name of ['postgres', 'mariadb'] as const) {
  it.skipIf(missing(name))(`${name} passes at serializable`, async () => {
    vi.stubEnv('STEPS', 'all');
    expect((await campaign(name, 'serializable', 6)).verdicts).toMatchObject({
      linearizable: 6,
      unknown: 0,
    });
  });
}

it.skipIf(missing('mariadb'))('finds a lost update at the repeatable read of MariaDB', async () => {
  await expectAnomaly(
    /^isolation:(lost-update|G-single lost update)/m,
    'mariadb',
    'repeatable read',
    15,
    { seed: 2 },
  );
});

describe.skipIf(missing('postgres'))('PostgreSQL', () => {
  it('has G-single at read committed', async () => {
    await expectAnomaly(/^isolation:G-single/m, 'postgres', 'read committed', 10);
  });

  it('has write skew at repeatable read, and the printed statements reproduce it', async () => {
    const [finding] = (
      await campaign('postgres', 'repeatable read', 60, { shrink: true, findingsMax: 1 })
    ).findings;
    expect(finding?.anomaly).toBe('isolation:G2-item');
    const server = await startPostgres();
    onTestFinished(() => server.stop());
    await expectScriptResults(server.url, CREATE + String(finding?.record.judgement.explanation));
  });
});

it.skipIf(missing('mariadb'))(
  'follows the turns, and scripts an aborted read with its rollback',
  async () => {
    vi.stubEnv('LEVEL', 'read uncommitted').stubEnv('ISOLATION', 'read-committed').resetModules();
    const running = await (await EXAMPLES.mariadb()).system.start('live');
    onTestFinished(() => running.stop());
    const run = async (readerTurns: number[]) => {
      const clients = [
        { steps: [['append', 0, 1], ['rollback']], turns: [10, 11, 50, 51] },
        { steps: [['r', 0, null]], turns: readerTurns },
        { steps: [['append', 1, 2]], turns: [5, 6, 7] },
      ].map((each) => ({
        operations: [{ afterMs: 0, operation: { kind: 'txn', pausesMs: [], ...each } }],
      }));
      const scenario = {
        replicas: 1,
        clients,
        faults: [],
        overrides: [],
        seed: 1,
        progressWithinMs: null,
      };
      return checkRun(await running.execute(scenario as unknown as Scenario));
    };
    expect((await run([1, 2, 3])).verdict).toBe('linearizable');
    const { anomaly, explanation } = await run([20, 21, 22]);
    expect(anomaly).toBe('isolation:G1a');
    expect(explanation).toMatch(/returns \[1\][^]*T2 \*\/ rollback;$/);
    expect(explanation).not.toContain('T3');
    const server = await startMariadb();
    onTestFinished(() => server.stop());
    await expectScriptResults(server.url, CREATE + explanation);
  },
);
