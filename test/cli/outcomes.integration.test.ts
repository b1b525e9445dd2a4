// Sends every outcome of a campaign through every front end, and checks that all outputs agree.

import { existsSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { summaryOf } from '../../src/cli/serve/pages/summary.ts';
import { runCampaign, testSystem } from '../../src/index.ts';
import { campaignStatus } from '../../src/runner/campaign/status.ts';
import { loadSystem } from '../../src/runner/load/load-system.ts';
import { missing } from '../support/prerequisites.ts';
import { ROOT } from './child-processes.ts';
import { createCliHarness } from './cli-harness.ts';
import { startRedis } from './queue/redis.ts';
import { sampleOf } from '../support/runs.ts';

const cli = createCliHarness();
afterAll(cli.clear);

const CASES = 24;
/** Exists once the failure has occurred, in whichever process. */
const MARKER = join(cli.folder, 'failed');
const LOST = `{ ...outcome, history: outcome.history.map((event) => event.type === 'ok' ? { ...event, output: -7 } : event) }`;

/** Each outcome, its sign and exit code, and what a correct counter returns in case 12 to cause it. */
const OUTCOMES = [
  ['pass', '✓', 0, 'outcome'],
  ['violation', '✗', 1, LOST],
  ['once', '✗', 1, `mkdirSync(${JSON.stringify(MARKER)}, { recursive: true }) ? ${LOST} : outcome`],
  ['undecided', '?', 2, `{ ...outcome, undecided: 'a node vanished' }`],
  ['host-error', '?', 2, `Promise.reject(new HostError('port', 'no port is free'))`],
  ['inconclusive', '?', 2, `{ ...outcome, uncaughtError: 'a stray error' }`],
] as const;

for (const [name, , , result] of OUTCOMES)
  cli.write(
    `${name}.ts`,
    `import { mkdirSync } from 'node:fs';
    import { defineSystem, fc } from ${JSON.stringify(join(ROOT, 'src/index.ts'))};
    import { HostError } from ${JSON.stringify(join(ROOT, 'src/lab/run/system.ts'))};
    const correct = defineSystem({
      name: '${name}',
      model: (await import(${JSON.stringify(join(ROOT, 'checker/src/index.ts'))})).counter,
      operations: { add: { amount: fc.integer({ min: 1, max: 9 }) } },
      object: ({ slow }, total = 0) => slow({ add: async (amount) => (total += amount) }),
    });
    export const system = { ...correct, async start(host) {
      const { execute, stop } = await correct.start(host);
      return { stop, async execute(scenario, options) {
        const outcome = await execute(scenario, options);
        if (scenario.provenance?.case !== 12) return outcome;
        process.emit('case 12');
        return ${result};
      } };
    } };`,
  );

const ON_GITHUB = { env: { GITHUB_ACTIONS: 'true' } };
const linlab = (...args: string[]) => cli.runWith(ON_GITHUB, ...args);
const shrinkingFlagsOf = (name: string, out: string) =>
  `run --system ${name}.ts --seed 1 --cases ${CASES} --out ${out}`.split(' ');
/** Shrinking costs more than the campaign, and the coordinator does it alike in every mode. */
const flagsOf = (name: string, out: string) => [...shrinkingFlagsOf(name, out), '--no-shrink'];
const forgetFailure = () => rmSync(MARKER, { recursive: true, force: true });

/** Returns the sign that each output of a campaign shows. */
async function signsOf(out: string, stdout: string) {
  const badgeOf = (file: string) => /class="badge \w+"><span[^>]*>(.)/.exec(cli.read(file))?.[1];
  const signOf = (text: string, failed: RegExp, undecided: RegExp) =>
    failed.test(text) ? '✗' : undecided.test(text) ? '?' : '✓';
  const watched = await linlab('watch', out);
  await linlab('report', `${out}/campaign.json`, '--out', `${out}.html`);
  return {
    terminal: stdout[0],
    annotations: signOf(stdout, /^::error(?!.*; undecided)/m, /^::error/m),
    markdown: cli.read(`${out}/summary.md`)[3],
    junit: signOf(cli.read(`${out}/junit.xml`), /<failure type="(?!vacuous|undecided)/, /<failure/),
    html: badgeOf(`${out}/report.html`),
    report: badgeOf(`${out}.html`),
    watch: /^[✓✗?]/m.exec(watched.stdout)?.[0],
    watchCode: '✓✗?'[watched.code],
    serve: summaryOf({ status: campaignStatus(join(cli.folder, out)) } as never).sign,
  };
}

async function expectSign(out: string, stdout: string, sign: string) {
  expect(Object.entries(await signsOf(out, stdout)).filter(([, shown]) => shown !== sign)).toEqual(
    [],
  );
}

describe.skipIf(missing('redis'))('every output shows the same verdict', () => {
  let url = '';
  beforeAll(async () => {
    const [redis, stop] = [await startRedis(), new AbortController()];
    url = redis.url;
    const worker = cli.runWith(
      { listenForInterrupt: () => stop.signal },
      'worker',
      '--backend',
      url,
      '--workers',
      '1',
    );
    return () => (stop.abort(), worker.then(redis.stop));
  });

  type Mode = (name: string, out: string) => ReturnType<typeof linlab>;
  const MODES: Record<string, Mode> = {
    local: (name, out) => linlab(...shrinkingFlagsOf(name, out)),
    redis: (name, out) => linlab(...flagsOf(name, out), '--backend', url),
    async sharded(name, out) {
      for (const shard of [1, 2])
        await linlab(...flagsOf(name, out + shard), '--shard', `${shard}/2`);
      return linlab('merge', `${out}1`, `${out}2`, '--out', out);
    },
    async resumed(name, out) {
      const interrupt = new AbortController();
      process.once('case 12', () => interrupt.abort());
      const { code } = await cli.runWith(
        { listenForInterrupt: () => interrupt.signal },
        ...flagsOf(name, out),
      );
      expect(code).toBe(130);
      return linlab('run', '--resume', out);
    },
  };

  describe.each(OUTCOMES)('%s', (name, sign, exitCode) => {
    async function expectAgreement(mode: string, run: Mode) {
      forgetFailure();
      const out = `${name}-${mode}`;
      const { code, stdout, stderr } = await run(name, out);
      expect(code, stdout + stderr).toBe(exitCode);
      await expectSign(out, stdout, sign);
      for (const file of ['summary.md', 'junit.xml'])
        expect(/[ :]-7\b/.test(cli.read(`${out}/${file}`)), file).toBe(sign === '✗');
    }

    it.each(sampleOf(Object.entries(MODES)))('%s', { tags: 'sampled' }, expectAgreement);

    // The Redis worker sends every outcome through the same worker processes.
    it('workers', name === 'violation' ? {} : { tags: 'search' }, () =>
      expectAgreement('workers', (_, out) => linlab(...flagsOf(name, out), '--workers', '2')),
    );

    it('library', async () => {
      const system = await loadSystem({ cwd: cli.folder }, `${name}.ts`);
      forgetFailure();
      const tested = testSystem(system, {
        seed: 1,
        runs: CASES,
        out: join(cli.folder, name),
        shrink: name !== 'violation',
      });
      expect(await tested.catch((error) => error.name)).toBe(
        [undefined, 'ViolationError', 'InconclusiveError'][exitCode],
      );
      forgetFailure();
      const shown = await runCampaign({ system, seed: 1, casesMax: CASES, shrink: false }).then(
        ({ findings }) => (findings.length > 0 ? '✗' : '✓'),
        (error) => error.name === 'InconclusiveError' && '?',
      );
      expect(shown).toBe(sign);
    });
  });
});

it('a merge that lacks a shard is inconclusive everywhere', async () => {
  await linlab(...flagsOf('pass', 'half'), '--shard', '1/2');
  await expectSign('part', (await linlab('merge', 'half', '--out', 'part')).stdout, '?');
});

it('a violation that an earlier version saved without a finding is a failure everywhere', async () => {
  await linlab(...flagsOf('violation', 'old'), '--shard', '1/2');
  cli.write(
    'old/campaign.json',
    JSON.stringify({ ...JSON.parse(cli.read('old/campaign.json')), findings: [] }),
  );
  await expectSign('new', (await linlab('merge', 'old', '--out', 'new')).stdout, '✗');
});

it.each(['finished', 'killed'])('a second campaign keeps the findings of a %s one', async (out) => {
  forgetFailure();
  const { scenario } = JSON.parse((await linlab(...flagsOf('once', out), '--json')).stdout)
    .findings[0];
  const record = scenario.replace(/findings(.*)\.json/, 'runs$1.run.json');
  const history = cli.read(record);
  if (out === 'killed') rmSync(join(cli.folder, out, 'campaign.json'));
  expect(await linlab(...flagsOf('once', out))).toMatchObject({
    code: 0,
    stderr: expect.stringContaining(`${out}/previous/1`),
  });
  expect(cli.read(record.replace(out, `${out}/previous/1`))).toBe(history);
});

it('a second campaign refuses the directory of a running one', async () => {
  const stop = new AbortController();
  const first = cli.runWith(
    { listenForInterrupt: () => stop.signal },
    ...'run --system pass.ts --out busy --workers 1'.split(' '),
  );
  await expect.poll(() => existsSync(join(cli.folder, 'busy/live.json'))).toBe(true);
  const second = await linlab(...flagsOf('pass', 'busy'));
  stop.abort();
  await first;
  expect(second).toMatchObject({ code: 254, stderr: expect.stringContaining('still writing') });
});
