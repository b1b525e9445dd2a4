// Tests that the shrinker and the other consumers of scenarios handle the references of servers.

import { afterAll, beforeAll, expect, it } from 'vitest';
import { formatRun } from '../../../src/schemas/run.ts';
import { parseRun } from '../../../src/builtin/formats.ts';
import { narrateRun, renderRunReport } from '../../../src/builtin/reports.ts';
import { calmerVariants, withoutFault } from '../../../src/lab/cause/compare.ts';
import type { Fault } from '../../../src/lab/faults/fault.ts';
import { targetOf } from '../../../src/lab/faults/fault.ts';
import { substitutesFor } from '../../../src/lab/replay/substitutes.ts';
import { checkRun } from '../../../src/lab/run/check-run.ts';
import type { FaultPeriod } from '../../../src/lab/run/outcome.ts';
import { runRecord } from '../../../src/lab/run/record.ts';
import type { RunningSystem } from '../../../src/lab/run/system.ts';
import { checkReferences } from '../../../src/lab/scenario/references.ts';
import type { Scenario } from '../../../src/lab/scenario/scenario.ts';
import { withRecordedOrder } from '../../../src/lab/shrink/order.ts';
import type { ShrinkResult } from '../../../src/lab/shrink/shrink.ts';
import { shrink } from '../../../src/lab/shrink/shrink.ts';
import { spansOf } from '../../../src/lab/shrink/times.ts';
import { call, messengers, oneShot, scenarioOf } from './messengers.ts';

const system = messengers('lost');
let host: RunningSystem;
beforeAll(async () => void (host = await system.start('sim')));
afterAll(() => host.stop());

const after = (event: 'starts' | 'ends', fault: string) => ({ event, fault, nth: 1 }) as const;

/** Also expects every candidate to be valid. */
async function shrunk(scenario: Scenario): Promise<ShrinkResult> {
  const outcome = await host.execute(scenario);
  const judgement = checkRun(outcome);
  expect(judgement.verdict).toBe('violation');
  const problems: unknown[] = [];
  const result = await shrink({
    scenario,
    signature: judgement.signature ?? '',
    hasExpensiveRuns: true,
    failed: { outcome, judgement },
    runsMax: 100,
    execute(candidate, options) {
      checkReferences(candidate, (...problem) => problems.push(problem));
      return host.execute(candidate, options);
    },
  });
  expect(problems).toEqual([]);
  return result;
}

/** Each pause waits for the one before it, and the last one starts the loss of all messages from its node. */
function chain(length: number): Fault[] {
  const pauses = Array.from({ length }, (_, nth): Fault => ({
    kind: 'pause',
    id: `p${String(nth)}`,
    ...(nth === 0
      ? { target: 'follower' }
      : { target: 'event', after: after('ends', `p${String(nth - 1)}`) }),
    atMs: 5,
    forMs: 5,
  }));
  const drop: Fault = {
    kind: 'drop',
    id: 'loss',
    connections: 'reset',
    only: { target: 'event', direction: 'out' },
    perMille: 1000,
    after: after('ends', `p${String(length - 1)}`),
    atMs: 5,
    forMs: 200,
  };
  return [...pauses, drop];
}

const SEND = call(50, 'send/2/a', { after: after('starts', 'loss'), node: 'event' });

it('a chain of 60 faults shrinks to one lost message without references, in fewer runs than faults', async () => {
  const reads = Array.from({ length: 40 }, (_, nth) =>
    call(0, 'id', { after: after('ends', `p${String(nth)}`), node: 'leader' }),
  );
  const { scenario, runs } = await shrunk(scenarioOf(chain(59), [oneShot(SEND, ...reads)]));
  expect(scenario.faults).toMatchObject([{ kind: 'drop', most: 1, only: { target: 1 } }]);
  expect(scenario.clients).toMatchObject([{ operations: [{ node: 1 }] }]);
  expect(JSON.stringify(scenario)).not.toMatch(/"id":|"starts"|"ends"/);
  expect(runs).toBeLessThan(60);
});

it('an isolation shrinks to the link that the failure needs', async () => {
  const shape = { kind: 'isolate', target: 0 } as const;
  const cut: Fault = { kind: 'partition', shape, connections: 'reset', atMs: 0, forMs: 200 };
  const { scenario } = await shrunk(
    scenarioOf([cut], [oneShot(call(50, 'send/2/a', { node: 'leader' }))]),
  );
  expect(scenario.faults).toMatchObject([{ shape: { kind: 'link', target: 0, peer: 2 } }]);
  expect(scenario.clients[0]?.operations[0]).not.toHaveProperty('node');
});

it('the parts that wait for a removed fault keep their times and nodes', async () => {
  const scenario = scenarioOf(chain(2), [oneShot(SEND)]);
  const outcome = await host.execute(scenario);
  const variant = withoutFault(scenario, outcome.faultPeriods[1] as FaultPeriod, outcome);
  expect(variant.faults[0]).not.toHaveProperty('id');
  const { fromMs, replica } = outcome.faultPeriods[2] as FaultPeriod;
  const again = await host.execute(variant);
  expect(again.faultPeriods.find(({ fault }) => fault === 2)).toMatchObject({
    fromMs: expect.closeTo(fromMs, -0.5),
    replica,
  });
  expect(checkRun(again).verdict).toBe('violation');
  for (const calm of calmerVariants(scenario, outcome))
    expect(checkRun(await host.execute(calm.scenario)).verdict).toBe('linearizable');
});

it('the recorded order of a run replaces all its triggers, and fails in the same way', async () => {
  const scenario = scenarioOf(chain(2), [{ operations: [SEND] }]);
  const ordered = withRecordedOrder(scenario, await host.execute(scenario)) as Scenario;
  expect(JSON.stringify(ordered)).not.toMatch(/"id"|"after"|"event"/);
  expect(checkRun(await host.execute(ordered)).verdict).toBe('violation');
});

it('the spans of a one-shot client belong to its operations, although events reorder and omit them', async () => {
  const never = call(0, 'id', { after: { event: 'leads', nth: 1 } });
  const scenario = scenarioOf(chain(1), [oneShot(never, SEND, call(1, 'id'))]);
  const [spans = []] = spansOf(scenario, await host.execute(scenario));
  expect(Array.from(spans, (span) => span && span.fromMs > 50)).toEqual([undefined, true, false]);
});

it('a saved run keeps its events, and its story and report name them', async () => {
  const scenario = scenarioOf(chain(1), [oneShot(SEND)]);
  const outcome = await host.execute(scenario, { trace: true });
  const environment = { system: 'messengers', host: 'sim', protocolVersion: 1 } as const;
  const saved = formatRun(runRecord(environment, scenario, outcome, checkRun(outcome)));
  const record = parseRun(saved, 'run.json');
  const story = narrateRun(record).join('\n');
  expect(story).toContain('c0 to n1');
  expect(story).toMatch(/from n1 are lost.*\(the fault "loss"\).*5 ms after the fault "p0" ends/);
  expect(await renderRunReport(record, { command: '', version: '' })).toContain('n1 (a follower)');
});

it('a replay tries each node in place of an event that no longer occurs', async () => {
  const trigger = { event: 'changes', field: 'mode', nth: 1 } as const;
  const crash: Fault = { kind: 'crash', target: 'event', after: trigger, atMs: 0, forMs: 10 };
  const scenario = scenarioOf([crash], [oneShot(call(50, 'id'))]);
  const trials = substitutesFor(scenario, await host.execute(scenario), system, 'sim');
  const targets = new Set<unknown>();
  for (let next = trials.next(); next.done !== true; next = trials.next(null))
    targets.add(targetOf(next.value.faults[0] as Fault));
  expect(targets).toEqual(new Set([0, 1, 2, 3]));
});
