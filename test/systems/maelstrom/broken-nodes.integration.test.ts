// Tests that linlab finds bugs in Maelstrom nodes and reproduces them deterministically.

// @module-tag sampled

import { readdirSync, readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { deepOnly, runs } from '../../support/runs.ts';
import { parseScenario } from '../../../src/builtin/formats.ts';
import { withSystem } from '../../../src/lab/replay/execute.ts';
import type { Scenario } from '../../../src/lab/scenario/scenario.ts';
import { checkRun } from '../../../src/lab/run/check-run.ts';
import type { Finding } from '../../../src/lab/campaign/findings/finding-types.ts';
import { partsOf } from '../../../src/lab/shrink/parts.ts';
import { describeAnomaly } from '../../../src/report/report.ts';
import { formatBody } from '../../../src/systems/maelstrom/message.ts';
import type { FailingCase } from './nodes.ts';
import {
  runShortCampaign,
  casesOf,
  firstFailure,
  lacksInterpreter,
  fixtureSystem,
} from './nodes.ts';
import { missing } from '../../support/prerequisites.ts';

/**
 * Each row has the node file, workload, faults, `--bug` value, and expected verdict or anomaly. Most
 * cases show these bugs, so the gate searches for them.
 */
const COMMON_BUGS = [
  ['stale-read.cjs', 'lin-kv', [], null, 'violation'],
  ['gossip.cjs', 'broadcast', ['partition'], 'once', 'lost-value'],
  ['counter.cjs', 'g-counter', [], 'loses', 'wrong-sum'],
  ['ids.py', 'unique-ids', [], 'clock', 'duplicate-id'],
  ['txn.cjs', 'txn-list-append', [], 'split', 'violation'],
  ['txn.cjs', 'txn-rw-register', [], 'split', 'violation'],
  ['kafka.cjs', 'kafka', [], 'races', 'reused-offset'],
] as const;

/** The gate replays these from findings/. */
const RARE_BUGS = [
  ['raft.cjs', 'lin-kv', ['partition'], 'forgets', 'violation'],
  ['raft.cjs', 'lin-kv', ['partition'], 'half', 'violation'],
  ['raft.cjs', 'lin-kv', ['partition'], 'miscounts', 'violation'],
  ['raft.cjs', 'lin-kv', ['partition'], 'truncates', 'violation'],
  ['primary.py', 'lin-kv', ['duplicate'], 'repeats', 'violation'],
] as const;

const LOCAL_READS = ['raft.cjs', 'lin-kv', ['partition'], 'local-reads', 'violation'] as const;

it.for([...COMMON_BUGS, ...[LOCAL_READS, ...RARE_BUGS].flatMap((row) => deepOnly(row))])(
  'the node %s with workload %s and faults %j fails with --bug %s, and the failure replays with the same trace hash',
  async ([file, workload, nemesis, bug, expectedFailure], { skip }) => {
    skip(lacksInterpreter(file));
    const args = bug === null ? [] : ['--bug', bug];
    const system = fixtureSystem(file, { workload, nemesis, args });
    const running = await system.start('sim');
    try {
      const failure = await firstFailure(running, await casesOf(system), 2000);
      const { verdict, anomaly } = failure?.judgement ?? {};
      expect([verdict, anomaly]).toContain(expectedFailure);
      // A workload-specific anomaly must not be described as a linearizability violation.
      if (anomaly === expectedFailure)
        expect(describeAnomaly(anomaly)).not.toContain('linearizable');
      const { scenario, judgement, traceHash } = failure as FailingCase;
      const expected = {
        system: system.name,
        verdict: judgement.verdict,
        signature: judgement.signature,
        traceHash: traceHash ?? '',
        protocolVersion: 0,
      };
      for (let nth = 0; nth < runs(10); nth++) {
        // A scenario with `expected` counts as a saved failure, so it runs in new processes.
        const replay = await running.execute({ ...scenario, expected });
        expect(replay.traceHash).toBe(failure?.traceHash);
      }
    } finally {
      await running.stop();
    }
  },
);

it.for(RARE_BUGS)(
  'the node %s with workload %s and faults %j fails a saved scenario only with --bug %s',
  async ([file, workload, nemesis, bug], { skip }) => {
    skip(lacksInterpreter(file));
    const path = `${import.meta.dirname}/findings/${bug}.json`;
    const scenario = parseScenario(readFileSync(path, 'utf8'), path);
    const verdictWith = async (...args: string[]) => {
      const system = fixtureSystem(file, { workload, nemesis, args });
      return checkRun(await withSystem(system, 'sim', (sim) => sim.execute(scenario))).verdict;
    };
    expect(await verdictWith('--bug', bug)).toBe('violation');
    expect(await verdictWith()).toBe('linearizable');
  },
);

it.each([3, 1, 2].slice(0, runs(3)))(
  'shrinks the Raft local-reads bug to at most three operations and faults within 60 runs (seed %i)',
  { tags: 'search' },
  async (seed) => {
    const system = fixtureSystem('raft.cjs', {
      nemesis: ['partition'],
      args: ['--bug', 'local-reads'],
    });
    const { findings } = await runShortCampaign(system, seed, 1);
    expect(findings).toHaveLength(1);
    const { scenario, shrinkRuns, shrunkToTheEnd, signature, record } = findings[0] as Finding;
    expect(partsOf(scenario).length).toBeLessThanOrEqual(3);
    expect(shrinkRuns).toBeLessThanOrEqual(60);
    expect([shrunkToTheEnd, scenario.noise]).toEqual([true, null]);
    expect([scenario.expected?.signature, record.judgement.signature]).toEqual([
      signature,
      signature,
    ]);
  },
);

it(
  'reports one finding for both signatures when shrinking changes the signature',
  { tags: 'search' },
  async () => {
    const system = fixtureSystem('stale-read.cjs', { nodes: 2 });
    const { findings, others } = await runShortCampaign(system, 2, runs(3, 2));
    const signatures = { signature: 'stale-read', originalSignature: 'non-monotonic-reads' };
    expect(findings[0]).toMatchObject(signatures);
    const names = [...findings, ...others].map(({ signature }) => signature);
    expect(names).not.toContain('non-monotonic-reads');
    expect(new Set(names).size).toBe(names.length);
  },
);

it('formatBody omits nested message IDs, which change during shrinking', () => {
  const body = { type: 'forward', msg_id: 1, text: { type: 'read', key: 0, msg_id: 7 } };
  expect(formatBody(body)).toBe('text {"type":"read","key":0}');
});

/** Counts the live child processes of this process. */
const countChildren = (): number =>
  readdirSync('/proc').filter((pid) => {
    if (!/^\d+$/.test(pid)) return false;
    try {
      const stat = readFileSync(`/proc/${pid}/stat`, 'latin1');
      return / ([^Z]) (\d+) /.exec(stat.slice(stat.lastIndexOf(')')))?.[2] === String(process.pid);
    } catch {
      return false;
    }
  }).length;

it.skipIf(missing('proc'))(
  'does not leak processes when a failure is replayed repeatedly',
  { tags: 'search' },
  async () => {
    const system = fixtureSystem('stale-read.cjs');
    const running = await system.start('sim');
    try {
      const failure = await firstFailure(running, await casesOf(system), 20);
      const scenario = failure?.scenario as Scenario;
      const before = countChildren();
      // The copies imitate a scenario file that is parsed again for each replay.
      for (const replay of [scenario, scenario, { ...scenario }, { ...scenario }]) {
        expect(checkRun(await running.execute(replay)).verdict).toBe('violation');
        expect(countChildren()).toBeLessThanOrEqual(before);
      }
    } finally {
      await running.stop();
    }
  },
);
