// Tests `run --corpus`. Corpus results survive an interrupt or a merge, and a host error affects
// only the scenario that caused it.

import { copyFileSync, mkdirSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { CorpusOutput } from '../../src/schemas/output.ts';
import { parseCampaign } from '../../src/schemas/output.ts';
import type { CliResult } from './cli-harness.ts';
import { createCliHarness } from './cli-harness.ts';
import { ROOT } from './child-processes.ts';

const cli = createCliHarness();
afterAll(cli.clear);

const DAMAGED = `format: linlab/scenario@1
replicas: 3
clients: [{ operations: [{ operation: { kind: put, key: x, value: a } }] }]
faults: [{ kind: damage, atMs: 100, forMs: 100, target: 1 }]
`;

beforeAll(() => {
  mkdirSync(join(cli.folder, 'known'));
  mkdirSync(join(cli.folder, 'damaged'));
  for (const name of ['late-transfer', 'no-dedup']) {
    const file = `${name}.json`;
    copyFileSync(join(ROOT, 'scenarios/mutants', file), join(cli.folder, 'known', file));
  }
  cli.write('damaged/sector.yaml', DAMAGED);
});

/** The first generated cases do not expose this mutant, so only the corpus fails. */
const RUN = ['run', '--system', 'kvpaxos:late-transfer', '--host', 'sim', '--seed', '3'];
const CORPUS = ['--corpus', 'known', '--exact'];

function corpusIn({ stdout }: CliResult): readonly CorpusOutput[] {
  return parseCampaign(stdout, 'stdout').corpus ?? [];
}

const verdictsIn = (result: CliResult): string[] => corpusIn(result).map(({ verdict }) => verdict);

describe('corpus failures', () => {
  it('keeps corpus failures when an interrupted campaign is resumed', async () => {
    const interrupt = { listenForInterrupt: () => AbortSignal.abort() };
    const argv = [...RUN, '--cases', '8', ...CORPUS, '--out', 'cut'];
    const interruptedResult = await cli.runWith(interrupt, ...argv, '--json');
    expect(interruptedResult.code).toBe(130);
    expect(verdictsIn(interruptedResult)).toEqual(['violation', 'linearizable']);
    const resumeResult = await cli.run('run', '--resume', 'cut', '--json');
    expect(resumeResult.code).toBe(1);
    expect(parseCampaign(resumeResult.stdout, 'stdout').cases).toBe(8);
    expect(corpusIn(resumeResult)).toEqual(corpusIn(interruptedResult));
    expect(cli.read('cut/again.txt')).toContain(' --corpus known');
  });

  it('keeps corpus failures when shards are merged', async () => {
    const shardArgs = [...RUN, '--cases', '8', '--shard'];
    await cli.run(...shardArgs, '1/2', ...CORPUS, '--out', 'one');
    await cli.run(...shardArgs, '2/2', '--out', 'two');
    const mergeResult = await cli.run('merge', 'one', 'two', '--out', 'both', '--json');
    expect(mergeResult.code).toBe(1);
    expect(verdictsIn(mergeResult)).toEqual(['violation', 'linearizable']);
  });
});

describe('host errors in corpus scenarios', () => {
  it('reports the scenario as unknown and continues the campaign', async () => {
    const system = resolve(import.meta.dirname, 'fixtures/host-fails-once.ts');
    const argv = ['run', '--system', system, '--host', 'sim', '--seed', '7', '--cases', '1'];
    const result = await cli.run(...argv, ...CORPUS, '--out', 'lost');
    expect(result.stderr).not.toContain('r2 died');
    expect(result.code).toBe(2);
    expect(result.stdout).toContain('corpus: 2 scenarios, none failed, 1 unknown');
    expect(result.stdout).toContain('? known/no-dedup.json: process-died: r2 died');
    const { corpus = [], cases } = parseCampaign(cli.read('lost/campaign.json'), 'lost');
    expect(cases).toBe(1);
    expect(corpus[1]).toMatchObject({
      verdict: 'unknown',
      broken: { code: 'process-died', message: 'r2 died' },
    });
    for (const page of ['summary.md', 'report.html', 'junit.xml']) {
      expect(cli.read(`lost/${page}`)).toMatch(/1 unknown|failure type="undecided"/);
    }
  });

  it('reports a scenario as unknown if the host does not support its fault', async () => {
    const argv = ['run', '--host', 'live', '--seed', '1', '--cases', '1'];
    const result = await cli.run(...argv, '--corpus', 'damaged', '--out', 'free');
    expect(result.code).toBe(2);
    const reason = 'unsupported: the live host does not support these faults: damage';
    expect(result.stdout).toContain(`? damaged/sector.yaml: ${reason}`);
  });
});
