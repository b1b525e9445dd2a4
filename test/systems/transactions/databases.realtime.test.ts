// Runs the isolation examples against real PostgreSQL and MariaDB servers.

// @module-tag own-process

import { afterEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { startMariadb, startPostgres } from '../../support/database-servers.ts';
import type { CampaignOptions, Scenario } from '../../../src/index.ts';
import { checkRun, runCampaign } from '../../../src/index.ts';
import type { RunningSystem } from '../../../src/lab/run/system.ts';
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
  return runCampaign({ system, casesMax, shrink: false, findingsMax: 10, ...options });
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

/** Each transaction has a turn for its start, for each step and for its commit. */
async function replay(running: RunningSystem, transactions: readonly object[]) {
  const clients = transactions.map((each) => ({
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
}

async function start(name: keyof typeof EXAMPLES, level: string): Promise<RunningSystem> {
  vi.stubEnv('LEVEL', level).resetModules();
  const running = await (await EXAMPLES[name]()).system.start('live');
  onTestFinished(() => running.stop());
  return running;
}

/** Both transactions read before either appends. They append to the keys 0 and `key`. */
const readsThenAppends = (key: number) => [
  {
    steps: [
      ['r', key, null],
      ['append', 0, 1],
    ],
    turns: [1, 3, 5, 6],
  },
  {
    steps: [
      ['r', 0, null],
      ['append', key, 2],
    ],
    turns: [2, 4, 7, 8],
  },
];

const LOST_UPDATE = /^isolation:(lost-update|G-single lost update)/m;

async function expectScriptOnPostgres(explanation: string): Promise<void> {
  const server = await startPostgres();
  onTestFinished(() => server.stop());
  await expectScriptResults(server.url, CREATE + explanation);
}

describe.skipIf(missing('postgres'))('PostgreSQL', () => {
  it('has G-single at read committed', async () => {
    await expectAnomaly(/^isolation:G-single/m, 'postgres', 'read committed', 200);
  });

  it('has write skew at repeatable read, and the printed statements reproduce it', async () => {
    const running = await start('postgres', 'repeatable read');
    const { anomaly, explanation } = await replay(running, readsThenAppends(1));
    expect(anomaly).toBe('isolation:G2-item');
    await expectScriptOnPostgres(explanation);
  });

  it('prevents that write skew at serializable', async () => {
    const running = await start('postgres', 'serializable');
    expect((await replay(running, readsThenAppends(1))).verdict).toBe('linearizable');
  });

  it('has write skew that a campaign finds and shrinks', { tags: 'search' }, async () => {
    const [finding] = (
      await campaign('postgres', 'repeatable read', 1000, { shrink: true, findingsMax: 1 })
    ).findings;
    expect(finding?.anomaly).toBe('isolation:G2-item');
    await expectScriptOnPostgres(String(finding?.record.judgement.explanation));
  });
});

describe.skipIf(missing('mariadb'))('MariaDB', () => {
  it('loses an update at repeatable read', async () => {
    const running = await start('mariadb', 'repeatable read');
    const { anomaly, explanation } = await replay(running, readsThenAppends(0));
    expect(`${anomaly} ${explanation}`).toMatch(LOST_UPDATE);
  });

  it('has a lost update that a campaign finds', { tags: 'search' }, async () => {
    // A campaign reports each signature once, so another seed may report a different G-single.
    await expectAnomaly(LOST_UPDATE, 'mariadb', 'repeatable read', 15, { seed: 2 });
  });

  it('follows the turns, and scripts an aborted read with its rollback', async () => {
    vi.stubEnv('ISOLATION', 'read-committed');
    const running = await start('mariadb', 'read uncommitted');
    const run = (readerTurns: number[]) =>
      replay(running, [
        { steps: [['append', 0, 1], ['rollback']], turns: [10, 11, 50, 51] },
        { steps: [['r', 0, null]], turns: readerTurns },
        { steps: [['append', 1, 2]], turns: [5, 6, 7] },
      ]);
    expect((await run([1, 2, 3])).verdict).toBe('linearizable');
    const { anomaly, explanation } = await run([20, 21, 22]);
    expect(anomaly).toBe('isolation:G1a');
    expect(explanation).toMatch(/returns \[1\][^]*T2 \*\/ rollback;$/);
    expect(explanation).not.toContain('T3');
    const server = await startMariadb();
    onTestFinished(() => server.stop());
    await expectScriptResults(server.url, CREATE + explanation);
  });
});
