// A campaign that stops at a coverage plateau must stop at the same case, regardless of batch size
// and interrupts.

// @module-tag slow

import { beforeAll, describe, expect, test } from 'vitest';
import { localBackend } from '../../../src/lab/campaign/execution/backend.ts';
import type {
  CampaignRequest,
  CampaignResult,
  CampaignState,
} from '../../../src/lab/campaign/campaign.ts';
import { runCampaign } from '../../../src/lab/campaign/campaign.ts';
import { DEFAULT_LIMITS } from '../../../src/lab/generate/generate.ts';
import { STORE_CASES } from '../../../src/kvpaxos/testing/generate/generator.ts';
import { newGenerator } from '../../kvpaxos/plain-cases.ts';
import type { SystemUnderTest } from '../../../src/lab/run/system.ts';
import { roundTripState } from './saved-state.ts';
import { CORRECT_STORE } from '../../../src/kvpaxos/testing/registry.ts';

/** Without faults, coverage reaches a plateau after a few cases. */
const { faultsOn: _faultsOn, ...store } = CORRECT_STORE;
const FAULT_FREE_STORE: SystemUnderTest = { ...store, hosts: ['sim'], faults: [] };
const GENERATOR_SETTINGS = { ...DEFAULT_LIMITS, ...STORE_CASES, replicas: 3, faults: [] };
const SEED = 5;

async function runTestCampaign(changes: Partial<CampaignRequest> = {}): Promise<CampaignResult> {
  return runCampaign({
    system: FAULT_FREE_STORE,
    host: 'sim',
    seed: SEED,
    casesMax: null,
    secondsMax: null,
    plateauCases: 20,
    plateauChance: null,
    replicas: 3,
    guarantees: ['linearizable'],
    limits: DEFAULT_LIMITS,
    shard: { index: 1, of: 1 },
    backend: null,
    before: null,
    signal: new AbortController().signal,
    onProgress: () => undefined,
    statesMax: null,
    onUnknown: () => undefined,
    findingsMax: null,
    onFinding: () => undefined,
    onState: () => undefined,
    ...changes,
  });
}

const deterministicFields = ({
  casesPerSecond: _rate,
  interrupted: _stopped,
  ...rest
}: CampaignResult) => rest;

describe('a campaign that stops at a coverage plateau', () => {
  let baseline: CampaignResult;
  let finalState: CampaignState | null = null;
  beforeAll(async () => {
    baseline = await runTestCampaign({ onState: (state) => (finalState = state) });
  });

  test('stops at the same case for every batch size', { tags: 'search' }, async () => {
    expect(baseline.ended).toMatchObject({ kind: 'plateau' });
    const generator = newGenerator(GENERATOR_SETTINGS);
    const running = await FAULT_FREE_STORE.start('sim');
    for (const size of [1, 7, baseline.cases + 3]) {
      const backend = localBackend(
        running,
        { generator, seed: SEED, guarantees: ['linearizable'] },
        size,
      );
      expect(deterministicFields(await runTestCampaign({ backend }))).toEqual(
        deterministicFields(baseline),
      );
    }
  });

  test('stops at the same case when it is interrupted and resumed', async () => {
    const stop = new AbortController();
    const generator = newGenerator(GENERATOR_SETTINGS);
    const local = localBackend(
      await FAULT_FREE_STORE.start('sim'),
      { generator, seed: SEED, guarantees: ['linearizable'] },
      5,
    );
    const run: typeof local.run = (cases, plans) => {
      if (cases.includes(10)) stop.abort();
      return local.run(cases, plans);
    };
    let state: CampaignState | null = null;
    const partialResult = await runTestCampaign({
      backend: { ...local, run },
      signal: stop.signal,
      onState: (newState) => (state = newState),
    });
    expect(partialResult).toMatchObject({ cases: 15, ended: { kind: 'interrupt' } });
    if (state === null) expect.fail('onState was never called');
    expect(deterministicFields(await runTestCampaign({ before: roundTripState(state) }))).toEqual(
      deterministicFields(baseline),
    );
  });

  test('runs no further cases when it resumes from a finished state', async () => {
    const resumedResult = await runTestCampaign({ before: finalState });
    expect(deterministicFields(resumedResult)).toEqual(deterministicFields(baseline));
  });
});
