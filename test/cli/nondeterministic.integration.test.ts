// Tests a nondeterministic system in the simulator. Its findings have a failure rate, and every
// output warns about the nondeterminism.

import { copyFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { parseScenario, parseRun } from '../../src/builtin/formats.ts';
import type { FindingOutput } from '../../src/schemas/output.ts';
import { parseCampaign, parseShrink } from '../../src/schemas/output.ts';
import type { CliResult } from './cli-harness.ts';
import { createCliHarness } from './cli-harness.ts';
import { ROOT } from './child-processes.ts';

const cli = createCliHarness();
afterAll(cli.clear);

const flagsOf = (name: string) => ['--system', resolve(import.meta.dirname, `fixtures/${name}.ts`)];
const SYSTEM = flagsOf('stable-nondeterministic');
const DIVERGENCE_MESSAGE =
  /r\d handles the same input differently in two runs of the scenario \(step \d+, \d+ ms\)/;

function testCampaign(system: string[]): void {
  let result: CliResult;
  let finding: FindingOutput | undefined;
  beforeAll(async () => {
    const argv = ['run', ...system, '--host', 'sim', '--workers', '1', '--seed', '1'];
    result = await cli.run(...argv, '--cases', '2000', '--findings', '1', '--out', 'coin');
    finding = parseCampaign(cli.read('coin/campaign.json'), 'coin').findings[0];
  });

  it('reports the failure rate of the shrunk finding and where two runs first diverge', () => {
    expect(result.code).toBe(1);
    expect(finding).toMatchObject({ signature: 'stale-read' });
    expect(finding?.parting).toMatch(DIVERGENCE_MESSAGE);
    expect(finding?.rate?.reproduced).toBeGreaterThan(0);
    expect(finding?.rate?.reproduced).toBeLessThan(finding?.rate?.runs ?? 0);
    expect(finding?.shrunk.operations).toBeLessThanOrEqual(8);
    expect(result.stdout).toMatch(/reproduced in \d+ of \d+ runs \(95 % interval/);
    expect(result.stdout).toMatch(/the system is not deterministic: r\d handles the same input/);
    expect(result.stdout).toContain('--host sim --times 10');
    expect(cli.read('coin/report.html')).toContain('Not deterministic');
    expect(cli.read('coin/summary.md')).toContain('The system is not deterministic');
  });

  it('saves a failing run record and a scenario without an expected result', () => {
    const path = finding?.scenario ?? '';
    expect(parseScenario(cli.read(path), path).expected).toBeUndefined();
    const run = path.replace('findings', 'runs').replace(/json$/, 'run.json');
    expect(parseRun(cli.read(run), run).judgement.signature).toBe('stale-read');
  });
}

describe('a campaign on a nondeterministic system', () => testCampaign(SYSTEM));

describe('a search of a nondeterministic system', { tags: 'search' }, () =>
  testCampaign(flagsOf('nondeterministic-store')),
);

describe('shrinking', () => {
  beforeAll(() => {
    const file = join(ROOT, 'scenarios/mutants/local-reads.json');
    copyFileSync(file, join(cli.folder, 'stale.json'));
  });

  it('runs each shrink candidate several times when the system is nondeterministic', async () => {
    const result = await cli.run('shrink', 'stale.json', ...SYSTEM, '--out', 'a.json', '--json');
    expect(result.code).toBe(1);
    expect(result.stderr).toContain('is not deterministic');
    const output = parseShrink(result.stdout, 'stdout');
    expect(output.rate?.reproduced).toBeGreaterThan(0);
    expect(output.parting).toMatch(DIVERGENCE_MESSAGE);
    expect(parseScenario(cli.read('a.json'), 'a.json').expected).toBeUndefined();
  });

  it.each(['sim', 'zeromq'])(
    'runs each shrink candidate several times on the %s host when --times is set',
    async (host) => {
      const flags = ['--host', host, '--times', '3', '--budget', '12', '--out', 'b.json'];
      const result = await cli.run('shrink', 'stale.json', ...flags);
      expect(result.code).toBe(1);
      expect(result.stdout).toContain('reproduced in 3 of 3 runs');
      expect(result.stdout).toContain(`--system kvpaxos:local-reads --host ${host} --times 3`);
    },
  );
});
