// Tests `linlab run` and the files that it writes.

import { existsSync, mkdirSync, readdirSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { secondsLeft } from '../../src/lab/campaign/progress.ts';
import { exitCodeOf } from '../../src/runner/exit-codes.ts';
import { progressLine, shortProgressLine } from '../../src/cli/output/progress.ts';
import type { Progress } from '../../src/lab/campaign/campaign.ts';
import { parseScenario, parseRun } from '../../src/builtin/formats.ts';
import { parseCampaign } from '../../src/schemas/output.ts';
import type { CliResult } from './cli-harness.ts';
import { createCliHarness, parseJsonOutput } from './cli-harness.ts';
import { missing } from '../support/prerequisites.ts';

const cli = createCliHarness();
afterAll(cli.clear);

const SIM = ['--host', 'sim'];
/**
 * This mutant supports only the simulator, so no ZeroMQ processes start to confirm its findings.
 */
const MUTANT = resolve(import.meta.dirname, 'fixtures/simulated-only.ts');

describe('linlab run on a correct system', () => {
  it('prints one campaign object with --json and exits with code 0', async () => {
    const result = await cli.run('run', ...SIM, '--cases', '12', '--seed', '7', '--json');
    const output = parseCampaign(result.stdout, 'stdout');
    expect(result.code).toBe(0);
    expect(result.stderr).toBe('');
    expect(output).toMatchObject({ system: 'kvpaxos', host: 'sim', seed: 7, cases: 12 });
    expect(output.verdicts).toEqual({ linearizable: 12, violation: 0, unknown: 0 });
    expect(JSON.parse(result.stdout)).toMatchObject({ verdict: 'linearizable', findings: [] });
    expect(output.out).toBe('reports/kvpaxos-7');
    expect(cli.read('reports/kvpaxos-7/campaign.json')).toBe(
      `${JSON.stringify(JSON.parse(result.stdout), null, 2)}\n`,
    );
    const html = cli.read('reports/kvpaxos-7/report.html');
    expect(html.startsWith('<!doctype html>')).toBe(true);
  });

  it('includes the randomly chosen seed in the rerun command', { tags: 'slow' }, async () => {
    const result = await cli.run('run', ...SIM, '--cases', '2', '--out', 'chosen');
    const { seed } = parseCampaign(cli.read('chosen/campaign.json'), 'campaign.json');
    const rerunFlags = `--seed ${String(seed)} --replicas 3 --cases 2`;
    expect(result.stdout).toContain(`npx linlab run --system kvpaxos --host sim ${rerunFlags}`);
    expect(result.stderr).toContain(`seed ${String(seed)}`);
  });

  it('passes without injected faults when the system supports none', { tags: 'slow' }, async () => {
    const system = resolve(import.meta.dirname, 'fixtures/without-faults.ts');
    const flags = ['--system', system, '--cases', '20', '--seed', '1', '--out', 'safe'];
    expect((await cli.run('run', ...SIM, ...flags)).code).toBe(0);
  });

  it('reports an inconclusive result when no fault was injected', { tags: 'slow' }, async () => {
    const system = resolve(import.meta.dirname, 'fixtures/ignores-faults.ts');
    const argv = [
      'run',
      ...SIM,
      '--system',
      system,
      '--cases',
      '20',
      '--seed',
      '1',
      '--out',
      'idle',
    ];
    const result = await cli.run(...argv);
    expect(result.code).toBe(2);
    const reason = 'no write was in flight during any fault';
    expect(result.stdout).toContain(`inconclusive: ${reason}`);
    expect(
      parseCampaign(cli.read('idle/campaign.json'), 'campaign.json').inconclusive?.map(
        ({ reason }) => reason,
      ),
    ).toContain(reason);
    expect(cli.read('idle/report.html')).toContain('</span> undecided');
  });

  it(
    'reports too few cases as inconclusive for a whole or merged campaign, but not for a shard',
    { tags: 'slow' },
    async () => {
      const argv = ['run', ...SIM, '--seed', '321', '--cases', '3', '--faults', 'duplicate'];
      const result = await cli.run(...argv, '--out', 'calm');
      expect(result.code).toBe(2);
      expect(result.stdout).toContain('inconclusive: the leader never changed');
      for (const shard of ['1', '2']) {
        const shardResult = await cli.run(
          ...argv,
          '--shard',
          `${shard}/2`,
          '--out',
          `calm-${shard}`,
        );
        expect(shardResult.code).toBe(0);
        expect(shardResult.stdout).toContain(`shard ${shard} of 2: run linlab merge on all shards`);
      }
      const mergeResult = await cli.run('merge', 'calm-1', 'calm-2', '--out', 'calm-all');
      expect(mergeResult.code).toBe(2);
      expect(mergeResult.stdout).toContain('inconclusive: the leader never changed');
    },
  );

  it('stops at the --time limit', { tags: 'slow' }, async () => {
    const result = await cli.run(
      'run',
      ...SIM,
      '--time',
      '0.2',
      '--seed',
      '4',
      '--out',
      'timed',
      '--json',
    );
    expect(result.code).toBe(0);
    expect(parseJsonOutput(result)['cases']).toBeGreaterThan(0);
  });

  it(
    'generates the same cases for the same seed and different cases for another seed',
    { tags: 'slow' },
    async () => {
      const counts: unknown[] = [];
      for (const seed of ['5', '5', '6']) {
        const argv = ['run', ...SIM, '--cases', '5', '--seed', seed, '--out', 'same', '--json'];
        counts.push(parseJsonOutput(await cli.run(...argv))['operations']);
      }
      expect(counts[0]).toBe(counts[1]);
      expect(counts[0]).not.toBe(counts[2]);
    },
  );
});

describe('linlab run on a mutant', { tags: 'slow' }, () => {
  let result: CliResult;
  beforeAll(async () => {
    const argv = ['run', ...SIM, '--system', MUTANT, '--cases', '4', '--seed', '3'];
    result = await cli.run(...argv, '--out', 'planted', '--json');
  });

  it('continues after a finding and exits with code 1', () => {
    const output = parseCampaign(result.stdout, 'stdout');
    expect(result.code).toBe(1);
    expect(output.cases).toBe(4);
    expect(output.findings.length).toBeGreaterThan(0);
    expect(new Set(output.findings.map(({ signature }) => signature)).size).toBe(
      output.findings.length,
    );
  });

  it('saves each shrunk scenario and run record, and reports their relative paths', () => {
    const { findings } = parseCampaign(result.stdout, 'stdout');
    for (const { scenario: path, shrunk, signature, confirmed } of findings) {
      expect(path).toMatch(/^planted\/findings\/\d\d-[a-z-]+\.json$/);
      const scenario = parseScenario(cli.read(path), path);
      expect(scenario.expected?.signature).toBe(signature);
      expect(scenario.clients.length).toBe(shrunk.clients);
      expect(scenario.faults.length).toBe(shrunk.faults);
      expect(confirmed).toEqual({ zeromq: null });
      const run = path.replace('findings', 'runs').replace(/json$/, 'run.json');
      expect(parseRun(cli.read(run), run).judgement.signature).toBe(signature);
    }
    expect(readdirSync(join(cli.folder, 'planted/findings'))).toHaveLength(findings.length);
  });

  it("deletes the findings of a previous campaign but keeps the user's files", async () => {
    cli.write('planted/findings/mine.json', '{}');
    const argv = ['run', ...SIM, '--cases', '1', '--seed', '8', '--out', 'planted', '--json'];
    expect((await cli.run(...argv)).code).toBe(0);
    expect(readdirSync(join(cli.folder, 'planted/findings'))).toEqual(['mine.json']);
    expect(readdirSync(join(cli.folder, 'planted/runs'))).toEqual([]);
  });
});

describe('campaign interrupts and errors', () => {
  it('keeps the findings and exits with code 130 when interrupted', { tags: 'slow' }, async () => {
    const stop = new AbortController();
    const argv = [
      'run',
      ...SIM,
      '--system',
      MUTANT,
      '--seed',
      '3',
      '--time',
      '600',
      '--workers',
      '1',
      '--no-shrink',
    ];
    const running = cli.runWith(
      { listenForInterrupt: () => stop.signal },
      ...[...argv, '--out', 'stopped', '--json'],
    );
    const pollTimer = setInterval(() => {
      const folder = join(cli.folder, 'stopped/findings');
      if (existsSync(folder) && readdirSync(folder).length > 0) stop.abort();
    }, 10);
    const result = await running;
    clearInterval(pollTimer);
    const output = parseCampaign(result.stdout, 'stdout');
    expect(result.code).toBe(130);
    expect(output.findings.length).toBeGreaterThan(0);
    expect(output.verdicts.violation).toBeGreaterThan(0);
    expect(existsSync(join(cli.folder, output.findings[0]?.scenario ?? ''))).toBe(true);
  });

  it('rejects an unwritable output directory before running any case', async () => {
    cli.write('in-the-way', '');
    const result = await cli.run('run', ...SIM, '--time', '600', '--out', 'in-the-way');
    expect(result.code).toBe(254);
    expect(result.stderr).toContain('in-the-way');
  });

  it('does not overwrite a report.html that linlab did not create', async () => {
    mkdirSync(join(cli.folder, 'theirs'));
    cli.write('theirs/report.html', '<p>mine</p>');
    const result = await cli.run('run', ...SIM, '--time', '600', '--out', 'theirs');
    expect(result.code).toBe(254);
    expect(result.stderr).toContain('theirs/report.html was not created by linlab');
  });

  it('prints the result and exits with code 255 when the report cannot be written', async () => {
    mkdirSync(join(cli.folder, 'full/report.html.linlab-part'), { recursive: true });
    const argv = ['run', ...SIM, '--cases', '2', '--seed', '1', '--out', 'full'];
    const json = await cli.run(...argv, '--json');
    expect(json.code).toBe(255);
    expect(parseCampaign(json.stdout, 'stdout').cases).toBe(2);
    expect(json.stderr).toContain('cannot write full/report.html');
    const textResult = await cli.run(...argv, '--seed', '2');
    expect(textResult.stdout).toContain('2 linearizable');
    expect(textResult.stderr).toContain('replacing the campaign on kvpaxos with seed 1 in full');
  });

  it.skipIf(missing('proc'))('rejects an output directory that cannot be created', async () => {
    const result = await cli.run('run', ...SIM, '--time', '600', '--out', '/proc/nowhere');
    expect(result.code).toBe(254);
    expect(result.stderr).toContain('cannot create directory /proc/nowhere');
  });

  it('counts a case with a host error as unknown, records the error and continues', async () => {
    const system = resolve(import.meta.dirname, 'fixtures/host-fails-once.ts');
    const argv = ['run', ...SIM, '--system', system, '--cases', '3', '--seed', '1'];
    const result = await cli.run(...argv, '--out', 'lost', '--json');
    const { verdicts } = parseCampaign(result.stdout, 'stdout');
    expect(verdicts).toEqual({ linearizable: 2, violation: 0, unknown: 1 });
    expect(result.code).toBe(2);
    const [broken] = parseCampaign(result.stdout, 'stdout').broken ?? [];
    const scenario = 'lost/broken/01-process-died.json';
    const kind = { code: 'process-died', firstCase: 1, cases: 1, message: 'r2 died' };
    expect(broken).toEqual({ ...kind, scenario });
    expect(parseScenario(cli.read(scenario), scenario).replicas).toBe(3);
    expect(JSON.parse(cli.read('lost/broken.json'))).toMatchObject([{ ...kind, detail: null }]);
    const textResult = await cli.run(...argv, '--out', 'lost');
    expect(textResult.stdout).toContain('1 unknown: process-died, first in case 1: r2 died');
    expect(textResult.stdout).toContain('--cases 3 --out lost');
  });

  it.each([
    [{ interrupted: true, violations: 1, unknowns: 1 }, 130],
    [{ interrupted: false, violations: 1, unknowns: 1 }, 1],
    [{ violations: 0, unknowns: 1 }, 2],
    [{ violations: 0, unknowns: 0 }, 0],
  ])('maps the outcome %j to exit code %i', (outcome, code) => {
    expect(exitCodeOf(outcome)).toBe(code);
  });
});

describe('loading a user-defined system', () => {
  const fixture = (name: string): string => resolve(import.meta.dirname, 'fixtures', name);

  it('rejects a module that does not export `system`', async () => {
    const result = await cli.run('run', ...SIM, '--system', fixture('no-system.ts'));
    expect(result.code).toBe(254);
    expect(result.stderr).toContain('has no export named `system` (found: store)');
  });

  it('lists the missing properties of an incomplete system', async () => {
    const result = await cli.run('run', ...SIM, '--system', fixture('incomplete-system.ts'));
    expect(result.code).toBe(254);
    expect(result.stderr).toContain(
      'is not a system of this version of linlab; create it with defineSystem',
    );
  });

  it('reports the position of a syntax error in the module', async () => {
    mkdirSync(join(cli.folder, 'broken'));
    cli.write('broken/mine.ts', 'export const system = {;\n');
    const result = await cli.run('run', ...SIM, '--system', 'broken/mine.ts');
    expect(result.code).toBe(254);
    expect(result.stderr).toMatch(/cannot load broken\/mine\.ts: .*mine\.ts:1:23/s);
  });

  it('rejects a host that the system does not support', async () => {
    const result = await cli.run('run', '--host', 'zeromq', '--system', MUTANT);
    expect(result.code).toBe(254);
    expect(result.stderr).toContain('does not support --host zeromq. Supported hosts: sim');
  });
});

describe('progress line', () => {
  const progress: Progress = {
    phase: 'running',
    cases: 40,
    casesMax: 100,
    seconds: 10,
    secondsMax: 60,
    casesPerSecond: 4,
    virtualSeconds: 80,
    verdicts: { linearizable: 39, holds: 0, violation: 1, unknown: 0 },
    findings: 1,
    marks: 12,
    states: 1203,
    chanceOfNew: 0.0042,
  };

  it('shows the completed cases, the findings and the remaining time', () => {
    expect(shortProgressLine(progress)).toBe('40 %  40 of 100 cases · 1 bug found · 15 s left');
    const long = {
      ...progress,
      casesMax: 20_000,
      secondsMax: null,
      cases: 7904,
      casesPerSecond: 50,
    };
    expect(shortProgressLine({ ...long, findings: 2, phase: 'shrinking' })).toBe(
      '39 %  7,904 of 20,000 cases · 2 bugs found · 4 min left · shrinking a failure',
    );
  });

  it.each([{ cases: 100 }, { seconds: 90, secondsMax: 60 }])(
    'shows no percentage while the campaign continues after its limit (%j)',
    (reached) => {
      expect(shortProgressLine({ ...progress, ...reached, phase: 'shrinking' })).toMatch(
        /^finishing {2}[^%]* shrinking a failure$/,
      );
    },
  );

  it('adds throughput and coverage with --verbose', () => {
    expect(progressLine(progress)).toBe(
      '40 of 100 cases · 4/s · 80 s virtual · 1 finding · 12 coverage points · 1,203 states · 0.4 % new · 15 s left',
    );
  });

  it('estimates the remaining time from the limit that will be reached first', () => {
    expect(secondsLeft(progress)).toBe(15);
    expect(secondsLeft({ ...progress, casesMax: 10_000 })).toBe(50);
    expect(secondsLeft({ ...progress, casesMax: null, secondsMax: null })).toBeNull();
  });
});
