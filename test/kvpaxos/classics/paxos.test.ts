// Scenarios modeled on the twelve tests of the MIT 6.824 Paxos lab. Each is checked for
// linearizability and for the property that the original test asserts. Slots correspond to the
// lab's instances, and snapshots to its `Done` call.

import { describe, expect, test } from 'vitest';
import {
  loadCrafted,
  decidedBy,
  countOutcomes,
  expectAgreement,
  highestDecided,
  replicasThatLearned,
  leaderTerms,
  countMessages,
  observeRun,
  runCrafted,
  runWithoutLivenessCheck,
} from './observe.ts';

const ALL_REPLICAS = [0, 1, 2, 3, 4];

describe('classic Paxos tests', () => {
  test('TestBasic: all replicas agree, regardless of the proposer and the order of proposals', () => {
    const run = runWithoutLivenessCheck('paxos-basic');
    expectAgreement(run);
    // The log holds one no-op, four session registrations, seven puts to x and five puts to y.
    expect(run.replicas.map(highestDecided)).toEqual([16, 16, 16]);
    for (const value of ['hello', 'seventy-seven', 'a', 'b', 'c', '3', '4', '5', '6', '7']) {
      expect(replicasThatLearned(run, value, Infinity), value).toEqual([0, 1, 2]);
    }
  });

  test('TestDeaf: a replica that receives no messages learns decisions only after it reconnects', () => {
    const run = runCrafted('paxos-deaf');
    expect(replicasThatLearned(run, 'goodbye', 1000)).toEqual([1, 2, 3]);
    expect(replicasThatLearned(run, 'goodbye', 2000)).toEqual([0, 1, 2, 3]);
    expect(replicasThatLearned(run, 'zero', 2000)).toEqual([0, 1, 2, 3]);
    expect(replicasThatLearned(run, 'goodbye', Infinity)).toEqual(ALL_REPLICAS);
    expect(replicasThatLearned(run, 'four', Infinity)).toEqual(ALL_REPLICAS);
  });

  test('TestForget: every replica compacts its log, and none compacts too early', () => {
    const run = runCrafted('paxos-forget');
    const first = run.logSizes.find(({ base }) => base > 0);
    expect(first?.base).toBe(10);
    for (const replica of [...ALL_REPLICAS, 5]) {
      const firstCompaction = run.logSizes.find(
        (sample) => sample.replica === replica && sample.base > 0,
      );
      expect(firstCompaction?.atMs, `r${String(replica)}`).toBeLessThan(12_000);
    }
    const last = new Map(run.logSizes.map(({ replica, base }) => [replica, base]));
    expect([...last.values()]).toEqual([30, 30, 30, 30, 30, 30]);
  });

  test('TestManyForget: all operations succeed under frequent log compaction', () => {
    const run = runCrafted('paxos-many-forget');
    expect(countOutcomes(run)).toEqual({ ok: 24, fail: 0, info: 0 });
    expectAgreement(run);
    expect(run.outcome.marks.get('log-compacted')).toBeGreaterThan(9);
  });

  test('TestForgetMem: compaction frees memory, and compacted slots do not reappear', () => {
    const run = runCrafted('paxos-forget-mem');
    for (const replica of [0, 1, 2]) {
      const samples = run.logSizes.filter((sample) => sample.replica === replica);
      const peak = Math.max(...samples.map(({ units }) => units));
      expect(peak).toBeGreaterThanOrEqual(10_000);
      expect(samples.at(-1)?.units).toBeLessThanOrEqual(peak / 2);
      const compactionIndex = samples.findIndex(({ base }) => base > 0);
      expect(compactionIndex).toBeGreaterThan(0);
      // A restarted replica must resume from its snapshot without reloading the compacted slots.
      for (const { base } of samples.slice(compactionIndex))
        expect(base).toBeGreaterThanOrEqual(12);
    }
  });

  test('TestDoneMax: compaction does not change the highest decided slot', () => {
    const run = runWithoutLivenessCheck('paxos-done-max');
    expect(run.logSizes.some(({ base, atMs }) => base === 11 && atMs < 500)).toBe(true);
    // The log holds a no-op, a session registration, ten puts, and another no-op after the restart.
    expect(run.replicas.map(highestDecided)).toEqual([12, 12, 12]);
  });

  test('TestRPCCount: each decision takes exactly one accept and one response per follower', () => {
    const run = runWithoutLivenessCheck('paxos-rpc-count');
    // Five sequential writes and one session registration. The original test allows nine messages
    // each.
    const { accept, accepted, ...others } = countMessages(run, 250, 1000);
    expect({ accept, accepted }).toEqual({ accept: 12, accepted: 12 });
    expect(Object.keys(others).sort()).toEqual(['heard', 'heartbeat']);
    // Fifteen concurrent writes and two registrations. The original test allows fifteen messages
    // each.
    const contended = countMessages(run, 1000, Infinity);
    expect(contended.accept).toBe(2 * (15 + 2));
    expect(contended.accepted).toBe(2 * (15 + 2));
    expect(contended.prepare).toBeUndefined();
  });

  test('an idle cluster sends only heartbeats and heartbeat responses', () => {
    const run = runCrafted('idle-minute');
    const rounds = 60_000 / 50;
    expect(countMessages(run, 500, 60_500)).toEqual({ heartbeat: 2 * rounds, heard: 2 * rounds });
    expect(leaderTerms(run)).toHaveLength(1);
  });

  test('TestMany: all replicas learn fifty writes from each of three concurrent clients', () => {
    const run = runCrafted('paxos-many');
    expect(countOutcomes(run)).toEqual({ ok: 153, fail: 0, info: 0 });
    expectAgreement(run);
    for (let client = 0; client < 3; client++) {
      for (let index = 0; index < 50; index++) {
        const value = `${String(client)}.${String(index)}`;
        expect(replicasThatLearned(run, value, Infinity), value).toEqual([0, 1, 2]);
      }
    }
  });

  test('TestOld: a replica that starts late learns earlier decisions', () => {
    const run = runCrafted('paxos-old');
    expect(replicasThatLearned(run, 'old', 900)).toEqual([0, 1, 2]);
    // The later cas sees the value that was already decided, so it returns false.
    const responses = run.outcome.history.filter(({ type }) => type === 'ok');
    expect(responses.map((event) => ('output' in event ? event.output : ''))).toEqual([
      null,
      false,
      'old',
      'old',
    ]);
    expectAgreement(run);
  });

  test('TestManyUnreliable: replicas agree on concurrent writes over a lossy network', () => {
    const run = runCrafted('paxos-many-unreliable');
    expectAgreement(run);
    const { ok, fail } = countOutcomes(run);
    expect(fail).toBe(0);
    expect(ok).toBeGreaterThan(130);
  });

  test('TestPartition: only a majority decides, and all replicas agree after the partition heals', () => {
    const run = runCrafted('paxos-partition');
    expect(decidedBy(run, ALL_REPLICAS, 0, 1500)).toEqual([]);
    expect(replicasThatLearned(run, 'majority', 3000)).toEqual([1, 2, 3]);
    expect(decidedBy(run, [0, 4], 1500, 3000)).toEqual([]);
    expect(replicasThatLearned(run, 'majority', 4000)).toEqual(ALL_REPLICAS);
    expect(leaderTerms(run).length).toBeLessThan(10);
    expectAgreement(run);
  });

  test('TestLots: replicas agree under constantly changing partitions', { tags: 'slow' }, () => {
    const run = runCrafted('paxos-lots');
    expectAgreement(run);
    const scenario = loadCrafted('paxos-lots');
    expect(scenario.faults.length).toBeGreaterThan(80);
    // The cluster must also make progress while the partitions are changing.
    expect(decidedBy(run, ALL_REPLICAS, 300, 10_000).length).toBeGreaterThan(20);
  });
});

test('all replicas learn the value promptly when the TestDeaf scenario runs without faults', () => {
  const scenario = loadCrafted('paxos-deaf');
  const faultFreeRun = observeRun({ ...scenario, faults: [] });
  expect(replicasThatLearned(faultFreeRun, 'goodbye', 1000)).toEqual(ALL_REPLICAS);
});
