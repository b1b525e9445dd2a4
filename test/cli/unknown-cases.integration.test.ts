// Tests how a campaign counts, saves and reports the cases that the checker cannot decide.

import { cpSync, existsSync, readdirSync, realpathSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { findCampaign, listCampaignFiles } from '../../src/cli/serve/campaigns.ts';
import { campaignBody } from '../../src/cli/serve/pages/campaign-page.ts';
import { parseScenario, parseRun } from '../../src/builtin/formats.ts';
import type { CampaignOutput } from '../../src/schemas/output.ts';
import { parseCampaign } from '../../src/schemas/output.ts';
import type { CliResult } from './cli-harness.ts';
import { createCliHarness } from './cli-harness.ts';
import { normalizeCampaign, spawnLinlab, until } from './child-processes.ts';

const cli = createCliHarness();
afterAll(cli.clear);

/** With this state budget, more than a tenth of the cases are undecided. */
const BUDGET = 3;
const SAVED_CASES_MAX = 10;
const RUN = ['run', '--host', 'sim', '--seed', '1', '--check-budget', String(BUDGET)];
const CAMPAIGN = [...RUN, '--cases', '100', '--json'];
const ONE_WORKER = ['--workers', '1'];

const outputOf = ({ stdout }: CliResult): CampaignOutput => parseCampaign(stdout, 'stdout');
const normalizedOutputOf = (result: CliResult): CampaignOutput =>
  normalizeCampaign(outputOf(result));
const absolutePath = (path: string): string => join(cli.folder, path);

let baseline: CliResult;
let expected: CampaignOutput;

beforeAll(async () => {
  baseline = await cli.run(...RUN, '--cases', '100', ...ONE_WORKER, '--out', 'whole');
  expected = parseCampaign(cli.read('whole/campaign.json'), 'whole');
});

describe('a campaign with a small --check-budget', () => {
  it('counts undecided cases, saves the first ten in order and exits with code 2', () => {
    const { verdicts, unknowns = [] } = expected;
    expect(baseline.code).toBe(2);
    expect(verdicts.unknown).toBeGreaterThan(SAVED_CASES_MAX);
    expect(unknowns).toHaveLength(SAVED_CASES_MAX);
    const cases = unknowns.map((undecided) => undecided.case);
    expect(cases).toEqual([...new Set(cases)].sort((left, right) => left - right));
    for (const { why: reason, statesMax } of unknowns) {
      expect(reason).toContain(`the checker stopped after ${String(BUDGET)} states`);
      expect(statesMax).toBe(BUDGET);
    }
    expect(readdirSync(absolutePath('whole/unknown'))).toHaveLength(SAVED_CASES_MAX);
  });

  it('saves a scenario and a run record that replay and report accept', async () => {
    const [first] = expected.unknowns ?? [];
    const path = first?.scenario ?? '';
    const scenario = parseScenario(cli.read(path), path);
    expect(scenario.provenance?.case).toBe(first?.case);
    const run = `whole/runs/case-${String(first?.case)}.run.json`;
    const record = parseRun(cli.read(run), run);
    expect(record.judgement).toMatchObject({ verdict: 'unknown', gaveUp: { statesMax: BUDGET } });
    expect(record.trace?.length).toBeGreaterThan(0);
    const budgetFlags = ['--check-budget', String(BUDGET)];
    expect(
      (await cli.run('replay', path, '--host', 'sim', ...budgetFlags, '--expected')).code,
    ).toBe(0);
    expect((await cli.run('report', run, '--out', 'first.html')).code).toBe(0);
    expect(cli.read('first.html')).toContain('<title>unknown: kvpaxos</title>');
  });

  it('suggests a replay command whose larger budget decides the case', async () => {
    const [first] = expected.unknowns ?? [];
    const file = `whole/unknown/case-${String(first?.case)}.json`;
    const command = ['replay', file, '--check-budget', String(BUDGET * 10)];
    expect(baseline.stderr).toContain(`unknown verdict in case ${String(first?.case)}: ${file}`);
    expect(baseline.stdout).toContain('cases, the first 10 saved in whole/unknown');
    expect(baseline.stdout).toContain(`npx linlab ${command.join(' ')}`);
    expect(baseline.stdout).toContain(`--check-budget ${String(BUDGET)} --cases 100 --out whole`);
    for (const reportPath of ['whole/report.html', 'whole/summary.md']) {
      const reportText = cli.read(reportPath).replace(/<[^>]*>/g, '');
      expect(reportText).toContain(`npx linlab ${command.join(' ')}`);
    }
    const replayResult = await cli.run(...command, '--host', 'sim', '--json');
    expect(replayResult.code).toBe(0);
  });

  it('moves the undecided cases of a previous campaign in the same directory to previous/1', async () => {
    cpSync(absolutePath('whole'), absolutePath('reused'), { recursive: true });
    const result = await cli.run(
      'run',
      '--host',
      'sim',
      '--seed',
      '1',
      '--cases',
      '8',
      '--out',
      'reused',
    );
    expect(result.code).toBe(0);
    for (const folder of ['unknown', 'runs'])
      expect(readdirSync(absolutePath(`reused/previous/1/${folder}`))).toEqual(
        readdirSync(absolutePath(`whole/${folder}`)),
      );
    expect(existsSync(absolutePath('reused/unknown'))).toBe(false);
    expect(readdirSync(absolutePath('reused/runs'))).toEqual([]);
  });
});

/** Renders the page that `linlab serve` shows for a campaign. */
async function renderCampaignPage(name: string): Promise<string> {
  const campaign = await findCampaign(realpathSync(cli.folder), name);
  if (campaign === null) throw new Error(`no campaign ${name}`);
  const files = listCampaignFiles(campaign);
  return campaignBody(campaign, { files, csrfToken: 'w', replayOf: () => ({}), resume: null }).html;
}

describe('linlab serve', () => {
  it('lists each saved undecided case with file links and a replay button', async () => {
    const page = await renderCampaignPage('whole');
    const savedCases = expected.unknowns ?? [];
    expect(savedCases).toHaveLength(SAVED_CASES_MAX);
    for (const { case: index } of savedCases) {
      expect(page).toContain(`id="unknown-${String(index)}"`);
      expect(page).toContain(`id="to-unknown/case-${String(index)}.json"`);
      expect(page).toContain(`id="to-runs/case-${String(index)}.run.json"`);
      expect(page).toContain(`id="replay-unknown/case-${String(index)}.json"`);
    }
  });
});

describe('reproducibility of undecided cases', () => {
  it(
    'saves the same undecided cases with two workers as with one',
    { tags: 'search' },
    async () => {
      const parallelResult = await cli.run(...CAMPAIGN, '--workers', '2', '--out', 'shared');
      expect(normalizedOutputOf(parallelResult)).toEqual(normalizeCampaign(expected));
      expect(readdirSync(absolutePath('shared/runs'))).toEqual(
        readdirSync(absolutePath('whole/runs')),
      );
    },
  );

  it('saves the same undecided cases when shards are merged', { tags: 'search' }, async () => {
    for (const shard of ['1/2', '2/2']) {
      await cli.run(...CAMPAIGN, '--shard', shard, '--out', `part-${shard.slice(0, 1)}`);
    }
    const mergeResult = await cli.run('merge', 'part-2', 'part-1', '--out', 'merged', '--json');
    expect(mergeResult.code).toBe(2);
    expect(normalizedOutputOf(mergeResult)).toEqual(normalizeCampaign(expected));
    expect(readdirSync(absolutePath('merged/unknown'))).toEqual(
      readdirSync(absolutePath('whole/unknown')),
    );
  });

  it(
    'saves the same undecided cases when resumed after an interrupt or a kill',
    { tags: 'search' },
    async () => {
      const stop = new AbortController();
      const stderr = cli.sink((text) => {
        if (text.includes('unknown verdict')) stop.abort();
      });
      const interrupt = { listenForInterrupt: () => stop.signal, stderr };
      const interruptedResult = await cli.runWith(
        interrupt,
        ...CAMPAIGN,
        ...ONE_WORKER,
        '--out',
        'cut',
      );
      expect(interruptedResult.code).toBe(130);
      expect(outputOf(interruptedResult).unknowns?.length).toBeGreaterThan(0);
      expect(outputOf(interruptedResult).unknowns?.length).toBeLessThan(SAVED_CASES_MAX);
      const resumeResult = await cli.run('run', '--resume', 'cut', '--json');
      expect(normalizedOutputOf(resumeResult)).toEqual(normalizeCampaign(expected));

      const child = spawnLinlab(cli.folder, ...CAMPAIGN, ...ONE_WORKER, '--out', 'killed');
      const progress = 'killed/progress.json';
      const hasSavedCase = (): boolean =>
        existsSync(absolutePath(progress)) && cli.read(progress).includes('"unknowns":[{');
      await until(() => hasSavedCase() || !child.isRunning());
      child.kill('SIGKILL');
      await child.ended;
      expect(existsSync(absolutePath('killed/campaign.json'))).toBe(false);
      expect(await renderCampaignPage('killed')).toMatch(
        /The campaign process exited.*id="unknowns"/s,
      );
      const resumedAfterKill = await cli.run('run', '--resume', 'killed', '--json');
      expect(normalizedOutputOf(resumedAfterKill)).toEqual(normalizeCampaign(expected));
      expect(readdirSync(absolutePath('killed/unknown'))).toHaveLength(SAVED_CASES_MAX);
    },
  );
});
