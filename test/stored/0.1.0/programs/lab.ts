// A store with a rule of its own, looked into by a program: cases drawn, failures shrunk, told and stored.

import {
  DEFAULT_LIMITS,
  FAULT_KINDS,
  formatRun,
  formatScenario,
  judge,
  kvpaxos,
  newGenerator,
  parseRun,
  parseScenario,
  renderRunReport,
  runCampaign,
  runRecord,
  scenarioOf,
  shrink,
  simulate,
  SOUND_CODE,
  tellStory,
} from 'linlab';
import type {
  CampaignRequest,
  CampaignResult,
  KvpaxosSystem,
  Scenario,
  SystemUnderTest,
} from 'linlab';

export const system: KvpaxosSystem = kvpaxos({
  name: 'lazy-acceptor',
  description: 'accepts whatever it is sent',
  expected: 'violation',
  rules: { mayAccept: () => true },
  module: import.meta.url,
});

const SCENARIO: Scenario = parseScenario(
  `format: linlab/scenario@1
replicas: 3
clients:
  - operations:
      - operation: { kind: put, key: x, value: "1" }
      - operation: { kind: get, key: x }
faults:
  - { kind: crash, target: leader, atMs: 20, forMs: 100 }
`,
  'mine.yaml',
);

/** One scenario: what came of it, in words and as files. */
export async function run(): Promise<{ verdict: string; story: string; page: string }> {
  const outcome = simulate(SCENARIO, SOUND_CODE, { trace: true });
  const on = { system: 'kvpaxos', host: 'sim', protocolVersion: 1 } as const;
  const record = runRecord(on, SCENARIO, outcome, judge(outcome));
  const { judgement } = parseRun(formatRun(record), 'run.json');
  const page = await renderRunReport(record, {
    command: 'npx linlab replay mine.yaml',
    version: '1',
  });
  return { verdict: judgement.verdict, story: tellStory(record).join('\n'), page };
}

/** The first case to fail, of those that campaigns draw, made smaller. */
export async function firstFailure(cases: number): Promise<string | null> {
  const generator = newGenerator({ ...DEFAULT_LIMITS, replicas: 3, faults: FAULT_KINDS });
  const running = await system.start('sim');
  for (let index = 0; index < cases; index++) {
    const scenario = scenarioOf(generator, 1, index);
    const { signature } = judge(await running.execute(scenario));
    if (signature === null) continue;
    const execute = (candidate: Scenario) => running.execute(candidate);
    const shrunk = await shrink({ scenario, signature, execute, runsMax: 50 });
    await running.stop();
    return formatScenario(shrunk.scenario);
  }
  await running.stop();
  return null;
}

/** A short campaign. */
export async function search(under: SystemUnderTest, casesMax = 10): Promise<CampaignResult> {
  const request: CampaignRequest = {
    system: under,
    host: 'sim',
    seed: 1,
    casesMax,
    secondsMax: null,
    plateauCases: null,
    plateauChance: null,
    findingsMax: 1,
    replicas: 3,
    guarantees: ['linearizable'],
    limits: DEFAULT_LIMITS,
    shard: { index: 1, of: 1 },
    statesMax: null,
    backend: null,
    before: null,
    signal: new AbortController().signal,
    onProgress: () => undefined,
    onUnknown: () => undefined,
    onFinding: () => undefined,
    onState: () => undefined,
  };
  return runCampaign(request);
}
