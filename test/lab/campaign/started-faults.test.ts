import { expect, it } from 'vitest';
import { runCampaign } from '../../../src/lab/campaign/campaign.ts';
import type { Failure } from '../../../src/lab/campaign/findings/repetition.ts';
import { withoutUnstartedFaults } from '../../../src/lab/campaign/findings/started-faults.ts';
import { replayScenario } from '../../../src/lab/replay/replay.ts';
import { EMPTY_OUTCOME } from '../../../src/lab/run/outcome.ts';
import type { Scenario } from '../../../src/lab/scenario/scenario.ts';
import { SYSTEM_SCENARIO_FORMAT } from '../../../src/lab/scenario/scenario.ts';
import { get, put, scenario } from '../../systems/server/store.ts';
import { forgetfulSystem, mapSystem, requestFor } from './map-system.ts';

const LATE = { kind: 'crash', target: 0, atMs: 9000, forMs: 5 } as const;
const CASE: Scenario = { ...scenario([[put('a'), get()]], [LATE]), format: SYSTEM_SCENARIO_FORMAT };

it('an unshrunk finding with an unstarted fault replays to its failure, and passes after a fix', async () => {
  const cases = async () => ({ interpret: () => CASE, features: () => [] });
  const { findings } = await runCampaign(
    requestFor({ ...forgetfulSystem(), cases }, { casesMax: 1, shrink: false }),
  );
  expect(findings).toMatchObject([{ original: { faults: [LATE] } }]);
  const request = {
    scenario: findings[0]?.scenario as Scenario,
    host: 'sim',
    isExact: true,
  } as const;
  const before = await replayScenario({ ...request, system: forgetfulSystem() });
  const after = await replayScenario({ ...request, system: mapSystem() });
  expect(before.exact.traceHash).toBe(request.scenario.expected?.traceHash);
  expect([before.verdict, after.verdict]).toEqual(['violation', 'linearizable']);
});

it('a failure of real processes keeps its run, its started faults and its late turns', async () => {
  const kept = [
    { ...LATE, atMs: 1 },
    { ...LATE, turn: 1 },
  ];
  const failure = await withoutUnstartedFaults({
    system: { capabilities: { live: { followsOrder: true } } },
    host: 'live',
    scenario: { ...CASE, faults: [LATE, ...kept] },
    judged: { outcome: { ...EMPTY_OUTCOME, faultPeriods: [{ fault: 1, fromMs: 1, toMs: 6 }] } },
    signal: new AbortController().signal,
  } as unknown as Failure);
  expect(failure.scenario.faults).toEqual(kept);
  expect(failure.judged?.outcome.faultPeriods).toEqual([{ fault: 0, fromMs: 1, toMs: 6 }]);
});
