// Campaigns find the bugs that need a crash point, a lost response, an idle period or an optional fault.

import { expect, it } from 'vitest';
import { runCampaign } from '../../../src/index.ts';
import { describeUncovered } from '../../../src/lab/campaign/reach.ts';
import type { ProcessFault } from '../../../src/systems/process/definition.ts';
import { durable } from './systems.ts';

function campaignOn(bug: string, faults?: readonly ProcessFault[]) {
  return runCampaign({
    system: { ...durable(bug, faults), hosts: ['sim'] },
    seed: 1,
    casesMax: 30,
    findingsMax: 1,
  });
}

it.each([
  ['overwrite', 'open', 'durable.mjs:12'],
  ['first-start', 'open', 'durable.mjs:42'],
  ['recovery', 'unlink', 'durable.mjs:20'],
])('the bug %s is found at its crash point', async (bug, call, place) => {
  const { findings } = await campaignOn(bug);
  const points = findings[0]?.record.faultPeriods?.flatMap(({ point }) => point ?? []);
  expect(points?.map((point) => [point.call, point.stack?.[0]])).toContainEqual([call, place]);
});

it.each([
  ['retry', undefined, 'duplicated-append'],
  ['sweep', undefined, 'lost-write'],
  ['save-at-exit-unhandled', ['restart'], 'lost-write'],
  ['ignore-errors', ['io-error', 'crash'], 'lost-write'],
] as const)('the bug %s is found with the faults %s', async (bug, faults, anomaly) => {
  expect((await campaignOn(bug, faults)).findings).toMatchObject([{ anomaly, rate: null }]);
});

it.each([
  ['none', ['tear', 'restart', 'client-link']],
  ['none', ['io-error', 'crash']],
  ['save-at-exit', ['restart']],
  ['sweep', ['crash']],
] as const)('the variant %s passes with only the faults %s', async (bug, faults) => {
  const { verdicts, evidence } = await campaignOn(bug, faults);
  expect(verdicts.linearizable).toBe(30);
  expect(Object.keys(evidence?.faults ?? {})).toEqual(faults);
});

it('a pass states what it did not cover', async () => {
  const { verdicts, evidence } = await campaignOn('none');
  expect(verdicts.linearizable).toBe(30);
  expect(Object.values(evidence?.reach?.crashPoints ?? {})).toEqual([1, 1, 1, 1, 1, 1, 1]);
  expect(evidence && describeUncovered(evidence)).toEqual([
    'timers that never fired, at durable.mjs:24',
    'the loss of unsynced writes (add the fault tear)',
  ]);
});
