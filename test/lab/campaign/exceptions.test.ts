// Tests that an exception costs only the step that threw it, and is reported.

// @module-tag slow

import { join } from 'node:path';
import type { Finding, SystemUnderTest } from 'linlab';
import type { CampaignRequest } from '../../../src/lab/campaign/campaign.ts';
import type { RunOutcome } from '../../../src/lab/run/outcome.ts';
import { runCampaign, testSystem } from 'linlab';
import { afterAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { clientChecksFor } from '../../../src/kvpaxos/testing/model-override.ts';
import { kvpaxos } from '../../../src/kvpaxos/testing/system.ts';
import { ErrorLog } from '../../../src/lab/campaign/findings/error-log.ts';
import { campaignVerdict } from '../../../src/lab/campaign/verdict.ts';
import type { RunOptions } from '../../../src/lab/run/outcome.ts';
import type { Scenario } from '../../../src/lab/scenario/scenario.ts';
import { DEFAULT_SHRINK_HOOKS } from '../../../src/lab/shrink/hooks.ts';
import { sizeOf } from '../../../src/lab/shrink/parts.ts';
import { formatScenario } from '../../../src/builtin/formats.ts';
import { createCliHarness } from '../../cli/cli-harness.ts';
import { system as throwsInShortRuns } from '../../cli/fixtures/throws-in-short-runs.ts';
import { forgetfulSystem, intercept, mapSystem, requestFor } from './map-system.ts';

const cli = createCliHarness();
afterAll(cli.clear);

const boom = (): never => {
  throw new Error('boom');
};

const operationsOf = (scenario: Scenario): number => sizeOf(scenario).operations;

const errorIn = (stage: string, message = 'Error: boom') => [
  { stage, message, count: expect.any(Number) },
];

const throwingIf = (condition: (scenario: Scenario, options: RunOptions) => boolean) =>
  intercept(forgetfulSystem(), (scenario, execute, options = {}) =>
    condition(scenario, options) ? boom() : execute(scenario),
  );

/** The checker rejects a history with a response that has no invocation. */
const withMalformedHistory = (outcome: RunOutcome): RunOutcome => ({
  ...outcome,
  history: outcome.history.filter(({ type }) => type !== 'invoke'),
});

const UNREADABLE_HISTORY = new Proxy([], { get: boom });

/** Makes every run differ from all others, so that the failure is shrunk by repeated runs. */
function flaky(system: SystemUnderTest): SystemUnderTest {
  let runs = 0;
  return intercept(system, async (scenario, execute) => ({
    ...(await execute(scenario)),
    traceHash: String(runs++),
  }));
}

function captureWarnings(): string[] {
  const warnings: string[] = [];
  const spy = vi.spyOn(process, 'emitWarning').mockImplementation((text) => {
    warnings.push(String(text));
  });
  onTestFinished(() => spy.mockRestore());
  return warnings;
}

const SMALL_CASES = { limits: { operationsMin: 8, operationsMax: 8, faultsMax: 0 } };

async function findingOf(
  system: SystemUnderTest,
  changes: Partial<CampaignRequest> = {},
): Promise<Finding> {
  captureWarnings();
  const { findings } = await runCampaign(requestFor(system, { ...SMALL_CASES, ...changes }));
  expect(findings).toMatchObject([{ record: { judgement: { verdict: 'violation' } } }]);
  return findings[0] as Finding;
}

describe.each([
  ['a deterministic failure', (system: SystemUnderTest) => system],
  ['a flaky failure', flaky],
])('%s', (_, vary) => {
  it('has no `errors` if nothing throws', async () => {
    expect(await findingOf(vary(forgetfulSystem()))).not.toHaveProperty('errors');
  });

  it('shrinks past the candidates in which the system throws', async () => {
    const { scenario, errors } = await findingOf(vary(throwsInShortRuns));
    expect(operationsOf(scenario)).toBe(3);
    expect(errors).toEqual(errorIn('shrinking', 'Error: too short'));
  });

  it('shrinks past the candidates in which the checker throws', async () => {
    const system = intercept(forgetfulSystem(), async (scenario, execute) => {
      const outcome = await execute(scenario);
      return operationsOf(scenario) < 3 ? withMalformedHistory(outcome) : outcome;
    });
    const { scenario, errors } = await findingOf(vary(system));
    expect(operationsOf(scenario)).toBe(3);
    expect(errors?.[0]?.stage).toBe('shrinking');
  });

  it('is shrunk by the later passes if a hook throws', async () => {
    const shrinking = async () => ({ ...DEFAULT_SHRINK_HOOKS, usual: boom, renamed: boom });
    const finding = await findingOf(vary({ ...forgetfulSystem(), shrinking }));
    expect(operationsOf(finding.scenario)).toBe(2);
    expect(finding).toMatchObject({ shrunkToTheEnd: true, errors: errorIn('shrinking') });
  });

  it('stays unshrunk if the hooks cannot be loaded', async () => {
    const finding = await findingOf(vary({ ...forgetfulSystem(), shrinking: boom }));
    expect(finding.scenario).toMatchObject(finding.original);
    expect(finding).toMatchObject({ shrunkToTheEnd: false, errors: errorIn('shrinking') });
  });

  it('stays shrunk, without an expected trace, if every repetition of the result throws', async () => {
    const system = throwingIf(
      (scenario, { trace, hash }) => operationsOf(scenario) < 3 && trace === true && hash !== false,
    );
    const { scenario, errors } = await findingOf(vary(system));
    expect(operationsOf(scenario)).toBe(2);
    expect(scenario.expected).toBeUndefined();
    expect(errors).toEqual(errorIn('repetition'));
  });
});

it('a finding has the original run if every later run throws', async () => {
  let hasFailed = false;
  const onFailure = (): void => void (hasFailed = true);
  const finding = await findingOf(
    throwingIf(() => hasFailed),
    { onFailure },
  );
  expect(finding).toMatchObject({ scenario: finding.original, rate: { runs: 0 }, parting: null });
  expect(finding.errors?.map(({ stage }) => stage)).toContain('repetition');
});

it('a finding has the original run if the examination itself throws', async () => {
  const finding = await findingOf(forgetfulSystem(), {
    onProgress: ({ phase }) => void (phase === 'shrinking' && boom()),
  });
  expect(finding).toMatchObject({ scenario: finding.original, errors: errorIn('shrinking') });
});

it('a finding is still confirmed if the search for its cause throws', async () => {
  const system = throwingIf((_, { recording }) => recording === true);
  const finding = await findingOf({
    ...system,
    start: () => system.start('sim'),
    hosts: ['sim', 'zeromq'],
    capabilities: { sim: { recordsSteps: true, confirmsOn: 'zeromq' } },
  });
  expect(finding).toMatchObject({ confirmed: { zeromq: true }, errors: errorIn('evidence') });
});

it.each(['zeromq', 'live'] as const)(
  'a finding stays shrunk and replayable if its confirmation on %s throws',
  async (confirmsOn) => {
    const system = forgetfulSystem();
    const finding = await findingOf({
      ...system,
      hosts: ['sim', confirmsOn],
      capabilities: { sim: { confirmsOn } },
      start: (host) => (host === 'sim' ? system.start(host) : boom()),
    });
    expect(operationsOf(finding.scenario)).toBe(2);
    expect(finding.scenario.expected).toBeDefined();
    expect(finding.errors).toEqual(errorIn('confirmation'));
  },
);

it.each<[string, (outcome: RunOutcome) => RunOutcome]>([
  ['after the run', withMalformedHistory],
  ['within the run', (outcome) => ({ ...outcome, ...clientChecksFor(UNREADABLE_HISTORY) })],
])('a case whose check throws %s has no verdict, and the campaign continues', async (_, spoil) => {
  captureWarnings();
  const system = intercept(mapSystem(), async (scenario, execute) => {
    const outcome = await execute(scenario);
    return scenario.provenance?.case === 1 ? spoil(outcome) : outcome;
  });
  const result = await runCampaign(requestFor(system, { casesMax: 4, allowInconclusive: true }));
  expect(result.verdicts).toMatchObject({ linearizable: 3, unknown: 1 });
  expect(result.broken).toMatchObject([{ case: 1, code: 'checker' }]);
  expect(campaignVerdict(result)).toBe('unknown');
});

it('an exception of the system in a generated case ends the campaign', async () => {
  await expect(runCampaign(requestFor(throwingIf(() => true)))).rejects.toThrow('boom');
});

describe('a campaign on kvpaxos with a mistake in its client sessions', () => {
  const campaignWith = (whenSilent: () => never) => {
    const variant = { name: 'mistaken', description: '', expected: 'violation' } as const;
    const system = kvpaxos({ ...variant, sessionRules: { whenSilent } });
    const limits = { casesMax: 4, seed: 3, replicas: 3, shrink: false, allowInconclusive: true };
    return runCampaign(requestFor(system, { ...limits, findingsMax: null }));
  };

  it('has a finding if a session throws', async () => {
    const { findings, broken } = await campaignWith(boom);
    expect(findings[0]?.record.judgement.explanation).toContain('threw an exception: boom');
    expect(broken).toEqual([]);
  });

  it('ends with a result if the mistake makes the simulator throw', async () => {
    captureWarnings();
    const { cases, broken } = await campaignWith(() => undefined as never);
    expect(cases).toBe(4);
    expect(broken[0]?.message).toContain('the simulator threw an exception');
  });
});

it('ErrorLog counts equal messages, and lists a limited number for each stage', async () => {
  const log = new ErrorLog();
  for (const message of 'abacdeb') log.add('shrinking', message);
  log.add('evidence', 'e'.repeat(10_000));
  log.add('confirmation', Object.create(null));
  expect(log.attachTo({} as Finding).errors).toEqual([
    { stage: 'shrinking', message: 'a', count: 2 },
    { stage: 'shrinking', message: 'b', count: 2 },
    { stage: 'shrinking', message: 'c', count: 1 },
    { stage: 'shrinking', message: 'other errors', count: 2 },
    { stage: 'evidence', message: 'e'.repeat(500), count: 1 },
    { stage: 'confirmation', message: 'a value that is not an error', count: 1 },
  ]);
});

describe('the exceptions of a finding', () => {
  const LINE = /skipped \d+ steps of the shrinking after an exception: Error: too short/;

  it('are warnings of runCampaign', async () => {
    const warnings = captureWarnings();
    await runCampaign(requestFor(throwsInShortRuns, SMALL_CASES));
    expect(warnings).toEqual([expect.stringMatching(LINE)]);
  });

  it('are in the error of testSystem', async () => {
    const options = { seed: 1, out: join(cli.folder, 'out') };
    await expect(testSystem(throwsInShortRuns, options)).rejects.toThrow(LINE);
  });

  it('are printed by linlab shrink', { tags: 'search' }, async () => {
    const { original } = await findingOf(forgetfulSystem(), { shrink: false });
    const file = cli.write('failure.json', formatScenario(original));
    const system = join(import.meta.dirname, '../../cli/fixtures/throws-in-short-runs.ts');
    const { code, stderr } = await cli.run('shrink', file, '--system', system, '--json');
    expect([code, stderr]).toEqual([1, expect.stringMatching(LINE)]);
  });
});
