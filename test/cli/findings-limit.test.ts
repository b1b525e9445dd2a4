// Tests that --findings limits the number of findings, and that additional failures are still
// saved.

// @module-tag slow

import { existsSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { listCampaignFiles } from '../../src/cli/serve/campaigns.ts';
import { parseScenario } from '../../src/builtin/formats.ts';
import type { CampaignOutput } from '../../src/schemas/output.ts';
import { parseCampaign } from '../../src/schemas/output.ts';
import type { CliResult } from './cli-harness.ts';
import { createCliHarness } from './cli-harness.ts';

const cli = createCliHarness();
afterAll(cli.clear);

const SYSTEM = resolve(import.meta.dirname, 'fixtures/fails-in-several-ways.ts');
const RUN = ['run', '--system', SYSTEM, '--host', 'sim', '--workers', '1', '--seed', '2'];

describe('run --findings 1', () => {
  let result: CliResult;
  let output: CampaignOutput;
  beforeAll(async () => {
    result = await cli.run(...RUN, '--cases', '1000', '--findings', '1', '--out', 'one');
    output = parseCampaign(cli.read('one/campaign.json'), 'one');
  });

  it('stops after one finding', () => {
    expect(result.code).toBe(1);
    expect(output.ended).toEqual({ kind: 'findings' });
    expect(output.findings).toHaveLength(1);
  });

  it('saves and lists failures with other signatures without shrinking them', () => {
    const { others = [], findings } = output;
    expect(others.length).toBeGreaterThan(0);
    for (const { signature, scenario, case: index } of others) {
      expect(signature).not.toBe(findings[0]?.signature);
      expect(parseScenario(cli.read(scenario), scenario).provenance?.case).toBe(index);
      expect(result.stdout).toContain(`also found, but not shrunk: ${signature}`);
      for (const page of ['summary.md', 'report.html']) {
        expect(cli.read(`one/${page}`)).toContain(scenario.split('/').at(-1));
      }
    }
  });

  it('lists the additional failures as campaign files and deletes them when the campaign is replaced', async () => {
    const [other] = output.others ?? [];
    const path = join(cli.folder, other?.scenario ?? 'missing');
    expect(existsSync(path)).toBe(true);
    const files = listCampaignFiles({ path: join(cli.folder, 'one') });
    expect(files.map(({ name }) => `one/${name}`)).toContain(other?.scenario);
    await cli.run('run', '--host', 'sim', '--cases', '1', '--seed', '1', '--out', 'one');
    expect(existsSync(path)).toBe(false);
  });
});
