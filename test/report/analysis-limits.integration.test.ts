// Tests the limits of a report's optional analysis on a finding that was not shrunk.

import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { parseScenario } from '../../src/builtin/formats.ts';
import { renderRunReport } from '../../src/builtin/reports.ts';
import { explainBrokenRule } from '../../src/kvpaxos/report/explanation/broken-rule.ts';
import { findBreach } from '../../src/kvpaxos/report/explanation/breach.ts';
import { replicaRowsOf, hasSameRows } from '../../src/kvpaxos/report/panels/state-rows.ts';
import type { ObservedReplica } from '../../src/kvpaxos/testing/observed-run.ts';
import { CORRECT_STORE, findSystem } from '../../src/kvpaxos/testing/registry.ts';
import { observeRun } from '../../src/kvpaxos/testing/sim/observe.ts';
import { mixedFaultScenario, simulateRecord, STALE_READ } from './records.ts';

const file = new URL('fixtures/unshrunk-stale-read.json', import.meta.url);
const scenario = parseScenario(readFileSync(file, 'utf8'), 'fixture');
const record = simulateRecord(scenario, 'local-reads', false);
const mutant = findSystem('kvpaxos:local-reads') ?? CORRECT_STORE;

it('the table of guarantees gives up early on a hard history, and says how to go on', async () => {
  const page = await renderRunReport(record, { command: 'replay', version: '1' });
  const text = page.replace(/<[^>]*>/g, '').replace(/\s+/g, ' ');
  expect(text.includes('linearizable ✗ broken')).toBe(true);
  expect(/sequential \? not known \D+([\d,]+)/.exec(text)?.[1]).toMatch(/^\d,?\d{3}$/);
  expect(text.includes('linlab recheck with --guarantee')).toBe(true);
});

it('the search for the causal step says when it stopped at its limit', () => {
  expect(explainBrokenRule(mutant, { ...record, steps: 5001 })?.breach?.without).toContain(
    'stopped at its limit',
  );
});

it('an undecided counterfactual run does not count as a fix', () => {
  const target = { untilStep: null, isStuck: false, steps: 1, fixedIn: () => 'unknown' as const };
  expect(findBreach(mutant.code, STALE_READ, target)?.without).toContain('stopped at its limit');
});

it('the rows of an idle replica are reused only if they are unchanged', () => {
  const { code } = CORRECT_STORE;
  const leases = {
    ...mixedFaultScenario(3, 10),
    cluster: { settings: { reads: 'lease' } },
  } as const;
  const latest: ObservedReplica[] = [];
  let reused = 0;
  for (const { seen } of observeRun(leases, code, code)) {
    for (const after of seen) {
      const before = latest[after.replica];
      latest[after.replica] = after;
      if (before === undefined || !hasSameRows(before, after)) continue;
      reused++;
      expect([...replicaRowsOf(after)].join()).toBe([...replicaRowsOf(before)].join());
    }
  }
  expect(reused).toBeGreaterThan(100);
});
