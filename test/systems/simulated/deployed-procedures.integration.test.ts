// Runs the custom faults of `kvpaxos:deployed`, and its disk errors, in the simulator.

import { expect, it } from 'vitest';
import { deployedStore } from '../../../src/builtin/deployed/system.ts';
import type { Fault } from '../../../src/lab/faults/fault.ts';
import { buildCheckedRecord, withSystem } from '../../../src/lab/replay/execute.ts';
import type { RunOutcome } from '../../../src/lab/run/outcome.ts';
import { scenarioWith } from './systems.ts';
import { sampleOf } from '../../support/runs.ts';

const WRITE = { kind: 'put', key: 'x', value: 'a' };
const READ = { kind: 'get', key: 'x', read: 'leader' };

const custom = (name: string, target: number): Fault => ({
  kind: 'custom',
  name,
  target,
  atMs: 100,
  forMs: 200,
});

const isolate = (target: number | 'leader', atMs: number, forMs: number): Fault => ({
  kind: 'partition',
  shape: { kind: 'isolate', target },
  atMs,
  forMs,
});

/** Requires that the run passes. */
async function pass(
  faults: readonly Fault[],
  operations: readonly Record<string, unknown>[] = [WRITE, { ...READ, afterMs: 6000 }],
): Promise<RunOutcome> {
  const system = deployedStore();
  const scenario = scenarioWith(operations, { replicas: 3, progressWithinMs: 30_000, faults });
  const outcome = await withSystem(system, 'sim', (running) => running.execute(scenario));
  const { judgement } = buildCheckedRecord(system, 'sim', scenario, outcome);
  expect(judgement.verdict, judgement.explanation).toBe('linearizable');
  return outcome;
}

const linesOf = ({ log = [] }: RunOutcome, node: number): string[] =>
  log.filter(({ replica }) => replica === node).map(({ text }) => text);

/** Returns the number of voters in each configuration that a node has logged. */
function voterCountsOf(outcome: RunOutcome, node: number): number[] {
  const configurations = new Set(
    linesOf(outcome, node).filter((line) => line.startsWith('voters')),
  );
  return [...configurations].map((line) => line.split(',').length);
}

it('default campaigns of the deployed store replace voters and enable leases', () => {
  expect(deployedStore().faults).toEqual(
    expect.arrayContaining(['custom:replace', 'custom:leases', 'custom:lease-transfer']),
  );
});

it.each(sampleOf([0, 1]))(
  'a replacement of node %i removes a voter and adds it again',
  { tags: 'sampled' },
  async (target) => {
    const outcome = await pass([custom('replace', target)]);
    expect(voterCountsOf(outcome, 2)).toEqual([3, 2, 3]);
  },
);

it(
  'the first replica founds no second cluster when it is replaced and cannot reach its peers',
  { tags: 'search' },
  async () => {
    // The client is idle during the removal, so it still sends its first read to node 0.
    const reads = Array.from({ length: 2 }, () => ({ ...READ, afterMs: 4000 }));
    const outcome = await pass(
      [{ ...custom('replace', 0), forMs: 1500 }, isolate(0, 1500, 4000)],
      [WRITE, ...reads],
    );
    expect(linesOf(outcome, 0).join('\n')).toContain('the cluster may already exist');
    expect(voterCountsOf(outcome, 2).at(-1)).toBe(3);
  },
);

it('a replaced follower starts without its old configuration', async () => {
  const { log = [] } = await pass([custom('replace', 1)]);
  const lines = log.filter(({ replica, text }) => replica === 1 && text.startsWith('voters'));
  // The restart is at 300 ms, and a replica logs a saved configuration as soon as it starts.
  expect(lines.find(({ atMs }) => atMs >= 300)?.atMs).toBeGreaterThan(500);
});

it('a replacement whose removal timed out still ends with three voters', async () => {
  const outcome = await pass([
    { kind: 'crash', target: 2, atMs: 95, forMs: 5000 },
    custom('replace', 1),
    { kind: 'crash', target: 0, atMs: 0, forMs: 0, turn: 1 },
  ]);
  expect(outcome.ineffectiveFaults).toMatchObject([{ fault: 1 }]);
  expect(voterCountsOf(outcome, 0)).toEqual([3, 2, 3]);
});

it(
  'a replacement that crashes before it has reached its peers still regains its vote',
  { tags: 'search' },
  async () => {
    // Snapshots raise the revision of the old directory above any that the new one reaches alone.
    const writes = Array.from({ length: 150 }, () => WRITE);
    const outcome = await pass(
      [
        { ...custom('replace', 1), atMs: 2000 },
        isolate(1, 2150, 5000),
        { kind: 'crash', target: 1, atMs: 5000, forMs: 10 },
      ],
      [...writes, { ...READ, afterMs: 8000 }],
    );
    expect(linesOf(outcome, 1).join('\n')).toContain('stopped because its data directory');
    expect(voterCountsOf(outcome, 2).at(-1)).toBe(3);
  },
);

it.each(
  sampleOf([
    { faults: [], usesLease: false },
    { faults: [custom('leases', 1)], usesLease: true },
    { faults: [custom('lease-transfer', 1)], usesLease: true },
  ]),
)(
  'an isolated leader serves a read only under a lease, after $faults.0.name',
  { tags: 'sampled' },
  async ({ faults, usesLease }) => {
    const reads = Array.from({ length: 25 }, () => ({ ...READ, afterMs: 200 }));
    const { history } = await pass([...faults, isolate('leader', 4000, 2000)], [WRITE, ...reads]);
    // No other leader can be elected this early.
    const duringIsolation = history.filter(({ time = 0 }) => time > 4010 && time < 4290);
    const types = duringIsolation.map(({ type }) => type);
    expect(types.slice(0, 2)).toEqual(usesLease ? ['invoke', 'ok'] : ['invoke']);
  },
);

it(
  'a transfer under leases elects one more leader than leases alone',
  { tags: 'search' },
  async () => {
    const countLeaders = async (name: string): Promise<number> => {
      const outcome = await pass([custom(name, 1)]);
      return linesOf(outcome, 2).filter((line) => line.includes('is the leader')).length;
    };
    expect(await countLeaders('lease-transfer')).toBe((await countLeaders('leases')) + 1);
  },
);

it.each<Fault>([
  { kind: 'disk-full', target: 1, atMs: 0, forMs: 3000 },
  { kind: 'io-error', call: 'write', target: 1, atMs: 0, forMs: 3000 },
])('a replica may exit after $kind', { tags: 'search' }, async (fault) => {
  const writes = Array.from({ length: 20 }, () => ({ ...WRITE, afterMs: 50 }));
  const outcome = await pass([fault], writes);
  expect(linesOf(outcome, 1).join('\n')).toContain('stopped because its disk failed');
});
