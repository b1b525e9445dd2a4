import { expect, it } from 'vitest';
import type { Fault } from '../../../../src/lab/faults/fault.ts';
import { CORRECT_CODE } from '../../../../src/kvpaxos/testing/protocol-rules.ts';
import { simulate } from '../../../../src/kvpaxos/testing/sim/simulate.ts';
import { parseScenario } from '../../../../src/builtin/formats.ts';
import { buildCheckedRecord } from '../../../../src/lab/replay/execute.ts';
import { eventsFromTrace } from '../../../../src/kvpaxos/report/narrative/traced.ts';
import { CORRECT_STORE } from '../../../../src/kvpaxos/testing/registry.ts';
import { holdHeartbeat, RESTART, scenarioUntil } from './operator-scenarios.ts';

const ISOLATION: Fault = {
  kind: 'partition',
  shape: { kind: 'isolate', target: 1 },
  atMs: 150,
  forMs: 100,
};

it.each<[string, Fault[], number[]]>([
  ['when its fault ends', [holdHeartbeat('end')], [200]],
  ['twice if the fault holds a copy', [holdHeartbeat('end', 'duplicate')], [29, 200]],
  ['after a restart of its receiver', [holdHeartbeat('end'), RESTART], [200]],
  ['across a partition', [holdHeartbeat('end'), ISOLATION], [200]],
  [
    'at the first event since fromMs',
    [holdHeartbeat({ event: 'sends', message: 'heartbeat', nth: 1, fromMs: 300 })],
    [324],
  ],
  ['after maxMs if its event never occurs', [holdHeartbeat({ event: 'leads', nth: 2 })], [429]],
])('a held message arrives %s', (_, faults, timesMs) => {
  const { trace } = simulate(scenarioUntil(500, { faults }), CORRECT_CODE, { trace: true });
  const steps = (trace ?? []).filter((entry) => entry.kind === 'replica');
  const held = steps.flatMap(({ sent }) => sent).find(({ isHeld }) => isHeld);
  expect(steps.filter(({ frame }) => frame === held?.frame).map(({ atMs }) => atMs)).toEqual(
    timesMs,
  );
  expect(held?.arrivals).toEqual(timesMs);
});

it('the narrative reports the release of a held copy, but not the original', () => {
  const scenario = scenarioUntil(300, { faults: [holdHeartbeat('end', 'duplicate')] });
  const outcome = simulate(scenario, CORRECT_CODE, { trace: true });
  const record = buildCheckedRecord(CORRECT_STORE, 'sim', scenario, outcome);
  const events = eventsFromTrace(record, outcome.trace ?? [], [], []);
  expect(
    events.filter((event) => 'text' in event && event.text.includes('receives')),
  ).toMatchObject([{ atMs: 200, text: 'r1 receives the held heartbeat that r0 sent at 24 ms' }]);
});

it('a scenario file is rejected if until names a replica outside the cluster', () => {
  const scenario = scenarioUntil(0, {
    faults: [holdHeartbeat({ event: 'leads', nth: 1, replica: 3 })],
  });
  expect(() => parseScenario(JSON.stringify(scenario), 'held.json')).toThrow('until.replica');
});
