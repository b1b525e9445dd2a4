// Helpers that run the fixtures in nodes/ as Maelstrom systems.

import type { CampaignResult } from '../../../src/lab/campaign/campaign.ts';
import { runCampaign } from '../../../src/lab/campaign/campaign.ts';
import {
  DEFAULT_LIMITS,
  newGenerator,
  generateScenario,
} from '../../../src/lab/generate/generate.ts';
import { generatorSettingsFor } from '../../../src/lab/generate/settings.ts';
import type { RunCheckResult } from '../../../src/lab/run/check-run.ts';
import { checkRun } from '../../../src/lab/run/check-run.ts';
import type { RunningSystem, SystemUnderTest } from '../../../src/lab/run/system.ts';
import type { Scenario } from '../../../src/lab/scenario/scenario.ts';
import type { MaelstromOptions } from '../../../src/systems/maelstrom/command-line.ts';
import { definitionOf } from '../../../src/systems/maelstrom/command-line.ts';
import { maelstromSystem } from '../../../src/systems/maelstrom/system.ts';
import { missing } from '../../support/prerequisites.ts';
import { SEED } from '../../support/seed.ts';

export const lacksInterpreter = (file: string): boolean =>
  file.endsWith('.py') && missing('python');

export const NODES_DIRECTORY = `${import.meta.dirname}/nodes`;

const DEFAULTS = { workload: 'lin-kv', nodes: 3, nemesis: [], flags: {}, args: [] };

export const fixtureSystem = (
  file: string,
  overrides: Partial<MaelstromOptions> = {},
): SystemUnderTest =>
  maelstromSystem(definitionOf({ ...DEFAULTS, bin: `./${file}`, ...overrides }, NODES_DIRECTORY));

export const workloadNamed = (workload: string, flags: MaelstromOptions['flags'] = {}) =>
  definitionOf({ ...DEFAULTS, bin: 'node', workload, flags }, NODES_DIRECTORY).workload;

export async function casesOf(
  system: SystemUnderTest,
  seed = SEED,
): Promise<(index: number) => Scenario> {
  const generator = newGenerator({
    ...DEFAULT_LIMITS,
    ...(await generatorSettingsFor(system, 'sim', 3)),
  });
  return (index) => generateScenario(generator, seed, index);
}

export interface FailingCase {
  readonly scenario: Scenario;
  readonly judgement: RunCheckResult;
  readonly traceHash: string | null;
}

/** Returns the first case that does not pass, or null if the first `casesMax` cases all pass. */
export async function firstFailure(
  running: RunningSystem,
  caseAt: (index: number) => Scenario,
  casesMax: number,
): Promise<FailingCase | null> {
  for (let index = 0; index < casesMax; index++) {
    const scenario = caseAt(index);
    const outcome = await running.execute(scenario);
    const judgement = checkRun(outcome);
    if (judgement.verdict === 'linearizable') continue;
    return { scenario, judgement, traceHash: outcome.traceHash };
  }
  return null;
}

/** Runs a campaign of up to ten cases that stops after `findingsMax` findings. */
export function runShortCampaign(
  system: SystemUnderTest,
  seed: number,
  findingsMax: number,
): Promise<CampaignResult> {
  const ignore = (): void => undefined;
  return runCampaign({
    system,
    host: 'sim',
    seed,
    findingsMax,
    casesMax: 10,
    secondsMax: null,
    statesMax: null,
    plateauCases: null,
    plateauChance: null,
    replicas: 3,
    guarantees: ['linearizable'],
    limits: DEFAULT_LIMITS,
    shard: { index: 1, of: 1 },
    backend: null,
    before: null,
    onProgress: ignore,
    onUnknown: ignore,
    onFinding: ignore,
    onState: ignore,
    signal: new AbortController().signal,
  });
}
