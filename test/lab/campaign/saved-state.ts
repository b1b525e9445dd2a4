import { parseProgress } from '../../../src/builtin/campaign-formats.ts';
import type { CampaignState } from '../../../src/lab/campaign/campaign.ts';
import { PLAN_VERSION } from '../../../src/schemas/progress.ts';

/** The fields of a checkpoint that do not belong to the campaign's state. */
const REQUEST = {
  format: 'linlab/progress@1',
  id: 'x',
  system: 'x',
  systemGiven: 'x',
  host: 'sim',
  seed: 1,
  replicas: 3,
  strategies: ['pct'],
  shard: { index: 1, of: 1 },
  guarantees: ['linearizable'],
  casesMax: null,
  secondsMax: null,
  findingsMax: null,
  plateauCases: null,
  plateauChance: null,
  statesMax: null,
  corpus: null,
  commits: [],
  spentMs: 0,
  planVersion: PLAN_VERSION,
};

/** Saves a state as a checkpoint and reads it again. Its findings have their own files, and stay. */
export function roundTripState(state: CampaignState): CampaignState {
  const { sum, runningMs } = state;
  const noCases = { findings: [], others: [], unknowns: [] };
  const file = { ...REQUEST, sum, runningMs, ...noCases };
  const parsed = parseProgress(JSON.stringify(file), 'progress.json');
  return {
    ...noCases,
    findings: state.findings,
    sum: parsed.sum,
    runningMs: parsed.runningMs,
  };
}
