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

it('recheck reports the exit of a server whose operations are not those of a key-value store', async () => {
  const history = [
    { type: 'invoke', process: 0, time: 0, input: { kind: 'place' } },
    { type: 'ok', process: 0, time: 1, output: 7 },
  ];
  const failures = [
    {
      kind: 'crash',
      replica: -1,
      atMs: 2,
      step: 0,
      detail: 'n0 exited',
      isExit: true,
      origin: { error: 'panic' },
    },
  ];
  const judgement = {
    verdict: 'violation',
    anomaly: 'crash',
    signature: 'crash: panic',
    explanation: '',
    core: [],
    witness: null,
  };
  const scenario = {
    format: 'linlab/system-scenario@1',
    replicas: 1,
    clients: [{ operations: [{ afterMs: 0, operation: { kind: 'place' } }] }],
  };
  const run = {
    format: 'linlab/system-run@1',
    system: 'shop',
    host: 'live',
    protocolVersion: 1,
    scenario,
    judgement,
    history,
    failures,
    traceHash: null,
    steps: 0,
    virtualMs: 1,
    trace: null,
  };
  const { code, stdout, stderr } = await cli.run(
    'recheck',
    cli.write('exit.run.json', JSON.stringify(run)),
  );
  expect([code, stdout + stderr]).toEqual([1, expect.stringContaining('violation: crash')]);
});
