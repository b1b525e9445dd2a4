// Tests how findings are saved in a campaign directory, including after a temporary write error.

import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { PassThrough } from 'node:stream';
import { afterAll, describe, expect, it } from 'vitest';
import { expectationOf } from '../../src/cli/scenario/update-expected.ts';
import type { FolderOptions } from '../../src/runner/campaign/folder.ts';
import { markdownWithChecksum } from '../../src/runner/own-output.ts';
import {
  addFinding,
  campaignOutput,
  findingOutputs,
  openFolder,
  reopenFolder,
} from '../../src/runner/campaign/folder.ts';
import { closeFolder } from '../../src/runner/campaign/close-folder.ts';
import { loadFinding } from '../../src/runner/campaign/state.ts';
import { executeOnce } from '../../src/lab/replay/execute.ts';
import type { Io } from '../../src/cli/io/io.ts';
import { EMPTY_SUM } from '../../src/lab/campaign/execution/batch.ts';
import type { CampaignResult } from '../../src/lab/campaign/campaign.ts';
import type { Finding } from '../../src/lab/campaign/findings/finding.ts';
import { parseScenario } from '../../src/builtin/formats.ts';
import { CORRECT_STORE } from '../../src/kvpaxos/testing/registry.ts';
import { createCliHarness } from './cli-harness.ts';

const cli = createCliHarness();
afterAll(cli.clear);

const io: Io = {
  stdout: process.stdout,
  stderr: process.stderr,
  env: {},
  cwd: cli.folder,
  command: 'x',
  readStdin: () => Promise.resolve(new Uint8Array()),
  listenForInterrupt: () => new AbortController().signal,
};

async function createFinding(signature: string): Promise<Finding> {
  const emptyScenario = parseScenario(
    'format: linlab/scenario@1\nreplicas: 3\nclients: []\n',
    'x.yaml',
  );
  const record = await executeOnce(CORRECT_STORE, 'sim', emptyScenario);
  const scenario = { ...emptyScenario, expected: expectationOf(record) };
  const counts = { firstCase: 0, shrinkRuns: 1, shrinkMs: 1, shrunkToTheEnd: true };
  const rest = {
    original: emptyScenario,
    scenario,
    rate: null,
    parting: null,
    confirmed: { zeromq: null },
    record,
  };
  return { signature, anomaly: signature, ...counts, ...rest };
}

const folderOptions = (path: string): FolderOptions => {
  return { path, system: 'kvpaxos', seed: 1, systemGiven: 'kvpaxos', commits: [] };
};

const RESULT: CampaignResult = {
  ...EMPTY_SUM,
  inconclusive: [],
  system: 'kvpaxos',
  host: 'sim',
  seed: 1,
  cases: 1,
  casesPerSecond: 1,

  shard: { index: 1, of: 1 },
  findings: [],
  others: [],
  unknowns: [],
  interrupted: false,
  ended: null,
  guarantees: ['linearizable'],
  verdicts: { linearizable: 0, holds: 0, violation: 1, unknown: 0 },
};

describe('campaign directory', () => {
  it('retries failed writes of findings when the campaign ends', async () => {
    const folder = await openFolder(io, folderOptions('out'));
    const findings = join(cli.folder, 'out/findings');
    rmSync(findings, { recursive: true });
    writeFileSync(findings, 'in the way');
    const finding = await createFinding('crash');
    expect(() => addFinding(io, folder, finding)).toThrow('a file');
    rmSync(findings);
    const output = campaignOutput(io, folder, RESULT);
    const closeResult = await closeFolder(io, folder, {
      campaign: output,
      counts: RESULT,
      broken: [],
      others: [],
      rerunCommand: 'again',
    });
    expect(closeResult).toMatchObject({ report: 'out/report.html', problem: null, lost: [] });
    expect(cli.read('out/junit.xml')).toContain('<failure type="crash"');
    expect(cli.read('out/summary.md')).toContain('| 1 | crash |');
    expect(output.findings[0]?.scenario).toBe('out/findings/01-crash.json');
    const scenarioText = cli.read('out/findings/01-crash.json');
    expect(parseScenario(scenarioText, 'x.json')).toEqual(finding.scenario);
    expect(cli.read('out/runs/01-crash.run.json')).toContain('linlab/run@1');
  });

  it('keeps an edited summary when the campaign resumes', () => {
    mkdirSync(join(cli.folder, 'noted'));
    const edited = `${markdownWithChecksum('## summary\n')}my note\n`;
    cli.write('noted/summary.md', edited);
    reopenFolder({ ...io, stderr: new PassThrough() }, folderOptions('noted'), [], []);
    expect(cli.read('noted/previous/1/summary.md')).toBe(edited);
  });

  it('keeps an interrupted campaign, and says how to resume it', async () => {
    mkdirSync(join(cli.folder, 'cut'));
    cli.write('cut/progress.json', '{"format":"linlab/progress@1"}');
    const stderr = new PassThrough();
    await openFolder({ ...io, stderr }, folderOptions('cut'));
    expect(String(stderr.read())).toContain('run --resume cut/previous/1');
    expect(cli.read('cut/previous/1/progress.json')).toContain('progress@1');
    expect(() => cli.read('cut/progress.json')).toThrow('ENOENT');
  });

  it('loads a saved finding that was only partly shrunk', async () => {
    const folder = await openFolder(io, folderOptions('back'));
    const finding = { ...(await createFinding('crash')), shrunkToTheEnd: false };
    addFinding(io, folder, finding);
    const [output] = findingOutputs(io, folder);
    if (output === undefined) throw new Error('expected one finding');
    const loadedFinding = await loadFinding(io, 'back', output);
    expect(loadedFinding).toMatchObject({ shrunkToTheEnd: false, scenario: finding.scenario });
    expect(loadedFinding.record.judgement).toEqual(finding.record.judgement);
  });

  it('does not overwrite a saved finding when the campaign ends', async () => {
    const folder = await openFolder(io, folderOptions('once'));
    addFinding(io, folder, await createFinding('liveness'));
    cli.write('once/findings/01-liveness.json', 'looked at');
    const campaign = campaignOutput(io, folder, RESULT);
    await closeFolder(io, folder, {
      campaign,
      counts: RESULT,
      broken: [],
      others: [],
      rerunCommand: 'again',
    });
    expect(cli.read('once/findings/01-liveness.json')).toBe('looked at');
  });
});
