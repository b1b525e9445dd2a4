// Tests a pause with `diskMs` on real processes. Recorded spans order the events, so that no result
// depends on the machine's speed.

// @module-tag own-process

import { afterEach, describe, expect, it, vi } from 'vitest';
import type { Fault } from '../../../src/lab/faults/fault.ts';
import { describeUnapplied } from '../../../src/lab/narrative/unapplied.ts';
import { checkRun } from '../../../src/lab/run/check-run.ts';
import type { Scenario } from '../../../src/lab/scenario/scenario.ts';
import { FuseDisks } from '../../../src/systems/real/fuse/disks.ts';
import { missing } from '../../support/prerequisites.ts';
import {
  EXPERIMENTS,
  journal,
  responseTo,
  runOn,
  scenarioOf,
  slowDisk,
} from '../simulated/journal.ts';

/** Without `toMs`, no later event waits for the response. */
type Step = readonly [operation: object, fromMs: number, toMs?: number];

function ordered(steps: readonly Step[], faults: readonly Fault[], replicas = 1): Scenario {
  const clients = steps.map(([operation, fromMs, toMs]) => ({
    operations: [{ afterMs: 0, operation, span: { fromMs, ...(toMs && { toMs }) } }],
  }));
  return scenarioOf([], faults, { clients, replicas });
}

const PUT = { kind: 'put', key: 'x', value: '1' };
const GET = { kind: 'get', key: 'x' };
const HANG = slowDisk(1e6, 1000);
const CRASH: Fault = { kind: 'crash', target: 0, atMs: 500, forMs: 10 };

describe.skipIf(missing('fuse'))('a slow disk on real processes', () => {
  it.each([
    ['async', 'info', 'linearizable'],
    ['sync', 'info', 'linearizable'],
    ['hasty', 'ok', 'violation'],
  ] as const)('kills and restarts the %s server during a hang', async (mode, type, verdict) => {
    const write: Step = mode === 'hasty' ? [PUT, 20, 30] : [PUT, 20];
    const scenario = ordered([write, [GET, 1100, 1101]], [HANG, CRASH]);
    const outcome = await runOn('live', journal(mode), scenario);
    expect(responseTo(outcome, 0)?.type).toBe(type);
    expect(responseTo(outcome, 1)).toMatchObject({ type: 'ok', output: null });
    expect(checkRun(outcome).verdict).toBe(verdict);
  });

  it('keeps the node and the other disks running, and completes the write after the hang', async () => {
    const steps: Step[] = [
      [PUT, 20],
      [GET, 300, 301],
      [{ ...PUT, node: 1 }, 302, 303],
    ];
    const system = journal('async', { model: EXPERIMENTS.model, nodes: 2 });
    const { history } = await runOn('live', system, ordered(steps, [HANG], 2));
    const answers = history.filter(({ type }) => type === 'ok').map(({ process }) => process);
    expect(answers.slice(0, 3)).toEqual([1, 2, 0]);
  });

  it('completes a write while the disk is still slow', async () => {
    const scenario = ordered([[PUT, 20, 30]], [slowDisk(50, 1000)]);
    const outcome = await runOn('live', journal('sync'), scenario);
    expect(responseTo(outcome, 0)?.type).toBe('ok');
    expect(describeUnapplied(scenario, outcome)).toEqual([]);
  });

  it('reports a fault during which the node changed no file', async () => {
    const scenario = ordered([[GET, 20, 30]], [slowDisk(50, 100)]);
    expect(describeUnapplied(scenario, await runOn('live', journal('sync'), scenario))).toEqual([
      expect.stringContaining('the node changed no file in {dir}'),
    ]);
  });
});

describe('a slow disk without FUSE', () => {
  afterEach(() => void vi.restoreAllMocks());

  it('is reported as not applied, with a remedy', async () => {
    vi.spyOn(FuseDisks, 'mount').mockRejectedValue(new Error('no /dev/fuse'));
    const scenario = ordered([[PUT, 20, 30]], [slowDisk(50, 100)]);
    expect(describeUnapplied(scenario, await runOn('live', journal('sync'), scenario))).toEqual([
      expect.stringMatching(/needs a FUSE disk.*linlab doctor/),
    ]);
  });
});
