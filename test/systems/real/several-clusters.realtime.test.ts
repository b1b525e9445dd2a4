// Tests campaigns that run several real clusters at once. The load meter gets the readings of an idle
// machine, however busy the real one is.

// @module-tag own-process

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { beforeEach, expect, it, onTestFinished, vi } from 'vitest';
import { MEASURE_EVERY_MS } from '../../../src/lab/campaign/execution/machine-load.ts';
import type { CampaignOptions } from '../../../src/lab/campaign/options.ts';
import { HostError } from '../../../src/lab/run/system.ts';
import { runCampaign } from '../../../src/run-campaign.ts';
import type { ProcessDefinition } from '../../../src/systems/server/definition.ts';
import { serverSystem } from '../../../src/systems/node-system.ts';
import type { Machine } from '../../lab/campaign/stub-machine.ts';
import { stubMachine } from '../../lab/campaign/stub-machine.ts';
import { STORE } from '../server/store.ts';

const SERVER = join(import.meta.dirname, '../../../examples/store-server.mjs');

let machine: Machine;

beforeEach(() => {
  machine = stubMachine();
  // These campaigns would otherwise end before the first measurement.
  const { setInterval } = globalThis;
  vi.stubGlobal('setInterval', (callback: () => void, ms: number) =>
    setInterval(callback, ms === MEASURE_EVERY_MS ? 10 : ms),
  );
  return () => void vi.unstubAllGlobals();
});

/** Runs a campaign of short cases. `seen.up` is the current number of clusters. */
function start(
  changesFor: (seen: { readonly up: number }) => Partial<ProcessDefinition>,
  options: Partial<CampaignOptions> = {},
) {
  const seen = { up: 0, upMax: 0, hints: [] as string[], announced: [] as number[] };
  const changes = changesFor(seen);
  const system = serverSystem({
    ...STORE,
    timeoutMs: 15_000,
    ...changes,
    setup(nodes) {
      seen.upMax = Math.max(seen.upMax, ++seen.up);
      return changes.setup?.(nodes);
    },
    teardown(context, nodes) {
      seen.up--;
      return changes.teardown?.(context, nodes);
    },
  });
  const result = runCampaign({
    system,
    seed: 1,
    casesMax: 12,
    clustersMax: 2,
    findingsMax: 1,
    shrink: false,
    allowInconclusive: true,
    limits: { faults: [], operationsMin: 6, operationsMax: 10 },
    onProgress: ({ hint }) => void (hint && seen.hints.push(hint)),
    onFailure: () => void seen.announced.push(seen.up),
    ...options,
  });
  return result.then((ended) => ({ ...ended, ...seen, hints: seen.hints.join('\n') }));
}

/** Returns an adapter whose reads return a value that was never written, while `isWrong` is true. */
const lying = (isWrong: () => boolean): Partial<ProcessDefinition> => ({
  perform: (node, operation) =>
    operation.kind === 'get' && !String(operation['key']).startsWith('run0-') && isWrong()
      ? 'phantom'
      : STORE.perform(node, operation),
});

function newFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), 'linlab-test-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  return folder;
}

it('runs cases on two clusters, whose runs have different IDs', async () => {
  const ports = new Map<unknown, Set<number>>();
  const result = await start(() => ({
    perform(node, operation) {
      ports.set(node.runId, new Set(ports.get(node.runId)).add(node.port));
      return STORE.perform(node, operation);
    },
  }));
  expect(result).toMatchObject({ verdicts: { linearizable: 12 }, upMax: 2, up: 0 });
  expect([...ports.keys()]).toContain('run102');
  expect([...ports.values()].every(({ size }) => size === 1)).toBe(true);
});

it('never starts a second cluster on a busy machine', async () => {
  machine.idleCores = 0.2;
  expect(await start(() => ({}))).toMatchObject({ verdicts: { linearizable: 12 }, upMax: 1 });
});

it('never starts a second cluster of a server that keeps an outside file open', async () => {
  const file = join(newFolder(), 'lock');
  const result = await start(() => ({
    command: ({ port, dir }) => `exec node '${SERVER}' ${String(port)} '${dir}' 3>>'${file}'`,
  }));
  expect(result).toMatchObject({ verdicts: { linearizable: 12 }, upMax: 1 });
  expect(result.hints).toMatch(/one cluster at a time, because n0 writes to .*lock/);
});

it('passes on one cluster if the adapter keeps the address in a variable', async () => {
  let url = '';
  const result = await start(() => ({
    setup: ([node]) => void (url = node?.url ?? ''),
    perform: (node, operation) => STORE.perform({ ...node, url }, operation),
  }));
  expect(result.verdicts.linearizable).toBe(12);
  expect(result.hints).toContain('a trial with a second cluster failed');
});

it('counts the run alone if a case has no verdict beside another cluster', async () => {
  const result = await start((seen) => ({
    reset([node]) {
      if (node?.runId === 'run102') throw new HostError('port', `${String(seen.up)} are up`);
    },
    perform: (node, operation) =>
      STORE.perform(node, {
        ...operation,
        key: `${String(node.runId)}${String(operation['key'])}`,
      }),
  }));
  expect(result.verdicts.linearizable).toBe(12);
  expect(result.hints).toContain('runs again alone');
});

it('passes if the clusters stall only while another one is up', async () => {
  const result = await start((seen) => ({
    // A stall is suspected after twice this time.
    timeoutMs: 2500,
    async perform(node, operation) {
      if (seen.up > 1 && !String(operation['key']).startsWith('run0-')) throw new Error('too slow');
      return STORE.perform(node, operation);
    },
  }));
  expect(result.verdicts.linearizable).toBe(12);
  expect(result.hints).toContain('runs again alone');
});

it('is undecided if a violation occurs only beside another cluster', async () => {
  const result = await start((seen) => lying(() => seen.up > 1));
  expect(result).toMatchObject({ findings: [], announced: [], verdicts: { violation: 0 } });
  expect(result.unknowns[0]?.record.judgement.explanation).toMatch(
    /failed while other clusters ran, but not in \d+ runs? alone: .*phantom/,
  );
});

it('reports a violation once it has also occurred alone', async () => {
  let isBroken = false;
  const result = await start((seen) => lying(() => (isBroken ||= seen.up > 1)));
  expect(result).toMatchObject({ findings: [{}], announced: [1] });
});

it('starts the third and the fourth cluster at the same time', async () => {
  let release = (): void => undefined;
  const fourth = new Promise<void>((resolve) => (release = resolve));
  const result = await start(
    (seen) => ({ setup: () => (seen.up === 3 ? fourth : seen.up === 4 ? release() : undefined) }),
    { clustersMax: 4, casesMax: 40 },
  );
  expect(result).toMatchObject({ verdicts: { linearizable: 40 }, upMax: 4, up: 0 });
});

it('reports a bug of the first case without starting a second cluster', async () => {
  let reads = 0;
  const result = await start(() => lying(() => ++reads > 5), {
    limits: { faults: [], operationsMin: 40, operationsMax: 40 },
  });
  expect(result).toMatchObject({ findings: [{}], upMax: 1 });
});

it('finds a bug that only the first run of a cluster shows', async () => {
  const result = await start(() => ({
    perform: (node, operation) =>
      operation.kind === 'get' && node.runId === 'run1'
        ? 'phantom'
        : STORE.perform(node, operation),
  }));
  expect(result).toMatchObject({ findings: [{}], upMax: 1 });
});
