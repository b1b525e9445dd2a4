// Bugs in nodes that speak Maelstrom's protocol are found, and shown again exactly.

import { readdirSync, readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { ALL_CASES, runs } from '../../../checker/test/trust/runs.ts';
import type { Scenario } from '../../../src/lab/scenario/scenario.ts';
import { judge } from '../../../src/lab/run/judge.ts';
import { claimOf } from '../../../src/report/report.ts';
import { contentOf } from '../../../src/systems/maelstrom/message.ts';
import { casesOf, firstFailure, nodes, some } from './nodes.ts';

/** Each with its workload, its nemesis and the bug that is planted in it. */
const BROKEN = [
  ['stale-read.cjs', 'lin-kv', [], null, 'violation'],
  ['raft.cjs', 'lin-kv', ['partition'], 'local-reads', 'violation'],
  ['raft.cjs', 'lin-kv', ['partition'], 'forgets', 'violation'],
  ['gossip.cjs', 'broadcast', ['partition'], 'once', 'lost-value'],
  ['counter.cjs', 'g-counter', [], 'loses', 'wrong-sum'],
  ['ids.py', 'unique-ids', [], 'clock', 'duplicate-id'],
  ['txn.cjs', 'txn-list-append', [], 'split', 'violation'],
  ['txn.cjs', 'txn-rw-register', [], 'split', 'violation'],
  ['raft.cjs', 'lin-kv', ['partition'], 'half', 'violation'],
  ['kafka.cjs', 'kafka', [], 'races', 'reused-offset'],
  ['raft.cjs', 'lin-kv', ['partition'], 'miscounts', 'violation'],
  ['raft.cjs', 'lin-kv', ['partition'], 'truncates', 'violation'],
  ['primary.py', 'lin-kv', ['duplicate'], 'repeats', 'violation'],
] as const;

it.each(some(BROKEN))(
  '%s, %s, %j: catches --bug %s, and again in the same run',
  async (file, workload, nemesis, bug, shown) => {
    const args = bug === null ? [] : ['--bug', bug];
    const system = nodes(file, { workload, nemesis, args });
    const running = await system.start('sim');
    try {
      const found = await firstFailure(running, await casesOf(system), ALL_CASES ? 300 : 50);
      const { verdict, anomaly } = found?.judgement ?? {};
      expect([verdict, anomaly]).toContain(shown);
      // What no model judges is not told as a matter of linearizability.
      if (anomaly === shown) expect(claimOf(anomaly)).not.toContain('linearizable');
      for (let nth = 0; nth < runs(50); nth++) {
        const again = await running.execute(found?.scenario as Scenario);
        expect(again.traceHash).toBe(found?.traceHash);
      }
    } finally {
      await running.stop();
    }
  },
);

it('names a message without the numbers of those inside it, which change as a failure is shrunk', () => {
  const body = { type: 'asked', msg_id: 1, text: { type: 'read', key: 0, msg_id: 7 } };
  expect(contentOf(body)).toBe('text {"type":"read","key":0}');
});

/** Processes that this one has started and that have not ended. */
const children = (): number =>
  readdirSync('/proc').filter((pid) => {
    if (!/^\d+$/.test(pid)) return false;
    try {
      const told = readFileSync(`/proc/${pid}/stat`, 'latin1');
      return / ([^Z]) (\d+) /.exec(told.slice(told.lastIndexOf(')')))?.[2] === String(process.pid);
    } catch {
      return false;
    }
  }).length;

it('keeps no more processes, however often a failure is shown again', async () => {
  const system = nodes('stale-read.cjs');
  const running = await system.start('sim');
  try {
    const found = await firstFailure(running, await casesOf(system), 20);
    const scenario = found?.scenario as Scenario;
    const before = children();
    // As a parsed file is a new object each time.
    for (const again of [scenario, scenario, { ...scenario }, { ...scenario }]) {
      expect(judge(await running.execute(again)).verdict).toBe('violation');
      expect(children()).toBeLessThanOrEqual(before);
    }
  } finally {
    await running.stop();
  }
});
