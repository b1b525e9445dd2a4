// Runs the other options of server definitions in the simulator.
// @module-tag sampled

import { expect, it } from 'vitest';
import type { SystemUnderTest } from '../../../src/index.ts';
import { httpSystem, runCampaign } from '../../../src/index.ts';
import { runs } from '../../support/runs.ts';
import { appState, appSystem } from '../server/app.ts';

const STORE = new URL('../../../examples/store-server.mjs', import.meta.url);

/** A campaign ends at its first finding, so only that of a correct system needs a low limit. */
async function anomaliesOf(system: SystemUnderTest, isCorrect: boolean): Promise<string[]> {
  const { findings, verdicts } = await runCampaign({
    system,
    casesMax: isCorrect ? runs(15, 5) : 200,
    findingsMax: 1,
    shrink: false,
  });
  expect(verdicts.unknown).toBe(0);
  return findings.map(({ anomaly }) => anomaly);
}

it.each([
  [[], 1],
  [['--synced'], 0],
])('httpSystem with the flags %j has %i findings under power loss', async (flags, count) => {
  const system = httpSystem({
    name: 'store',
    node: { entry: STORE, args: ({ port, dir }) => [port, dir, ...flags] },
    operations: {
      get: { request: 'GET /{key}', answers: { 200: '{body}', 404: null } },
      put: { request: 'PUT /{key}', body: '{value}', answers: { 204: null } },
    },
    faults: ['tear'],
  });
  expect(await anomaliesOf(system, count === 0)).toHaveLength(count);
});

it.each([
  ['forget', ['invariant:the count never falls']],
  ['', []],
])('an invariant on nodes with a database and the bug "%s" finds %j', async (bug, anomalies) => {
  const system = appSystem('', {
    command: undefined as never,
    node: {
      entry: new URL('../server/fixtures/app.mjs', import.meta.url),
      args: ({ port, dir, roles }) => [port, dir, roles['db']?.[0]?.url ?? '', bug],
    },
    roles: { db: { node: { entry: STORE, args: ({ port, dir }) => [port, dir, '--synced'] } } },
    faults: ['crash'],
    // The application exits if its database is down while it starts.
    exitsOnPurpose: true,
    state: appState,
    invariants: {
      'the count never falls': (nodes) =>
        nodes.every(({ state, previous = state }) => state.writes >= previous.writes),
    },
  });
  expect(await anomaliesOf(system, bug === '')).toEqual(anomalies);
});
