// Tests the options of a pause in files, reports, the shrinker and systems without a data directory.

import { describe, expect, it } from 'vitest';
import { system as cache } from '../../../examples/cache.ts';
import { formatScenario, parseScenario } from '../../../src/builtin/formats.ts';
import { narrateRun, renderRunReport } from '../../../src/builtin/reports.ts';
import { kvpaxos } from '../../../src/kvpaxos/testing/system.ts';
import type { Fault } from '../../../src/lab/faults/fault.ts';
import { SERVER_FAULTS } from '../../../src/lab/faults/server-faults.ts';
import { checkRun } from '../../../src/lab/run/check-run.ts';
import { EMPTY_OUTCOME } from '../../../src/lab/run/outcome.ts';
import type { RunRecord } from '../../../src/lab/run/record.ts';
import { runRecord } from '../../../src/lab/run/record.ts';
import type { Scenario } from '../../../src/lab/scenario/scenario.ts';
import { FaultInjector } from '../../../src/systems/maelstrom/faults.ts';
import { scenarioWith } from '../../systems/simulated/systems.ts';

const PAUSE = { kind: 'pause', target: 0, atMs: 10, forMs: 2000 } as const;

const scenarioOf = (diskMs: number): Scenario =>
  scenarioWith([{ kind: 'get', key: 'x' }], { faults: [{ ...PAUSE, diskMs }] });

/** The fault lasts a little longer than planned. */
function recordOf(diskMs: number): RunRecord {
  const faultPeriods = [{ fault: 0, replica: 0, fromMs: 10, toMs: 2012 }];
  const outcome = { ...EMPTY_OUTCOME, virtualMs: 3000, nodeNames: ['n0'], faultPeriods };
  const environment = { system: 'store', host: 'live', protocolVersion: 1 } as const;
  return runRecord(environment, scenarioOf(diskMs), outcome, checkRun(outcome));
}

it.each([
  [
    { call: 'write', stack: ['store.js:7'] },
    'after the callback that made the write at store.js:7',
  ],
  [{ call: 'send', stack: ['store.js:7'], reply: true }, 'just after the reply to the send'],
  [{ call: 'send', stack: ['`COMMIT`'] }, 'just after `COMMIT`'],
] as const)('a story says when a pause at the point %j starts', (point, text) => {
  const record = recordOf(1);
  const scenario = { ...record.scenario, faults: [{ ...PAUSE, point }] };
  const faultPeriods = [{ fault: 0, replica: 0, fromMs: 10, toMs: 2010, point }];
  const story = narrateRun({ ...record, scenario, faultPeriods }).join(' ');
  expect(story).toContain(`n0 is paused ${text}`);
});

describe('a pause with `diskMs`', () => {
  it('survives in a scenario file, which requires a positive number', () => {
    const reread = (diskMs: number): Scenario =>
      parseScenario(formatScenario(scenarioOf(diskMs)), 'case.json');
    expect(reread(0.5).faults).toEqual([{ ...PAUSE, diskMs: 0.5 }]);
    expect(() => reread(0)).toThrow('diskMs');
  });

  it.each([
    [2000, 'the disk of n0 hangs for 2'],
    [50, 'each write or sync on the disk of n0 takes 50 ms longer, for 2'],
  ])('of %i appears in the story as "%s"', (diskMs, text) => {
    expect(narrateRun(recordOf(diskMs)).join('\n')).toContain(text);
  });

  it('appears in the report as a slow disk of a running node', async () => {
    const page = await renderRunReport(recordOf(2000), { command: 'linlab', version: '1' });
    expect(page).toContain('its disk is slow or hangs');
    expect(page).not.toMatch(/is paused|messages are queued|write to its disk fails/);
  });

  it('shrinks to an ordinary pause, or else to a hang', () => {
    const slow = { ...PAUSE, diskMs: 50 };
    expect(SERVER_FAULTS.pause.simpler?.(slow)).toEqual([PAUSE, { ...PAUSE, diskMs: 2000 }]);
    expect(SERVER_FAULTS.pause.simpler?.(PAUSE)).toEqual([]);
  });

  it.each([
    ['an in-process object', cache],
    ['kvpaxos', kvpaxos({ name: 'store', description: '', expected: 'linearizable' })],
  ])('is rejected by %s', async (_, system) => {
    const running = await system.start('sim');
    await expect(async () => running.execute(scenarioOf(50))).rejects.toThrow('Remove `diskMs`');
    await running.stop();
  });

  it('is rejected by Maelstrom nodes', () => {
    const faults: readonly Fault[] = scenarioOf(50).faults;
    const unused = {} as never;
    expect(() => new FaultInjector(faults, unused, unused, unused)).toThrow('Remove `diskMs`');
  });
});
