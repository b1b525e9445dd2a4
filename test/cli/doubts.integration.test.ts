import { mkdirSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { afterAll, expect, it } from 'vitest';
import { createCliHarness } from './cli-harness.ts';

const cli = createCliHarness();
afterAll(cli.clear);

const SYSTEM = ['--system', fileURLToPath(new URL('fixtures/doubtful-system.ts', import.meta.url))];
const RUN = ['run', ...SYSTEM, '--cases', '6', '--seed', '1', '--workers', '1'];

function expectWarning(text: string) {
  expect(text).toContain('but 1 doubt');
  expect(text).toContain('returned undefined');
  expect(text).not.toContain('✓');
}

const headerOf = (file: string) =>
  /<header class="verdict.*?<\/header>/s.exec(cli.read(file))?.[0] ?? '';

it('every output of a campaign shows a doubt in place of its check mark', async () => {
  const { code, stdout } = await cli.runWith(
    { env: { GITHUB_ACTIONS: 'true' } },
    ...RUN,
    '--out',
    'out',
  );
  expect(code).toBe(0);
  expect(stdout).toMatch(/^! doubtful[^]*^::warning .*Doubt: /m);
  const watched = await cli.run('watch', 'out');
  [stdout, watched.stdout, headerOf('out/report.html'), cli.read('out/summary.md')].forEach(
    expectWarning,
  );
  expect(headerOf('out/report.html')).not.toContain('<small>');
  expect(cli.read('out/junit.xml')).toMatch(/<skipped message="Doubt: .*&lt;small/);
});

it('merged shards list a doubt once', async () => {
  for (const shard of [1, 2]) await cli.run(...RUN, '--shard', `${shard}/2`, '--out', `s${shard}`);
  expectWarning((await cli.run('merge', 's1', 's2', '--out', 'merged')).stdout);
});

it('a replay and a corpus show the doubts of their runs', async () => {
  const operations = [{ afterMs: 0, operation: { kind: 'get', key: 'x' } }];
  mkdirSync(`${cli.folder}/corpus`);
  const file = cli.write(
    'corpus/get.json',
    JSON.stringify({ format: 'linlab/system-scenario@1', replicas: 1, clients: [{ operations }] }),
  );
  const { code, stdout } = await cli.run('replay', file, ...SYSTEM, '--report', 'run.html');
  expect(code).toBe(0);
  [stdout, headerOf('run.html')].forEach(expectWarning);
  const doubts = [{ id: 'invariant:<small>' }];
  expect(JSON.parse((await cli.run('replay', file, ...SYSTEM, '--json')).stdout)).toMatchObject({
    doubts,
  });
  const campaign = await cli.run(...RUN, '--corpus', 'corpus', '--json');
  expect(JSON.parse(campaign.stdout)).toMatchObject({ corpus: [{ doubts }], evidence: { doubts } });
});
