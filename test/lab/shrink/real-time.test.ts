// A real-time failure can be replayed with its recorded event order or with its original delays.
// The shrinker uses whichever reproduces it more often.

import { expect, it } from 'vitest';
import { checkRun } from '../../../src/lab/run/check-run.ts';
import type { RunOutcome } from '../../../src/lab/run/outcome.ts';
import type { Scenario } from '../../../src/lab/scenario/scenario.ts';
import { SYSTEM_SCENARIO_FORMAT } from '../../../src/lab/scenario/scenario.ts';
import { FIRST_PROBE_PROCESS } from '../../../src/lab/scenario/size.ts';
import { spanOf } from '../../../src/lab/scenario/span.ts';
import { shrinkFlaky } from '../../../src/lab/shrink/flaky.ts';
import { withRecordedOrder } from '../../../src/lab/shrink/order.ts';
import { formatScenario, parseScenario } from '../../../src/builtin/formats.ts';
import { get, put, scenario } from '../../systems/server/store.ts';

const PAUSE = { kind: 'pause', target: 0, atMs: 1, forMs: 30 } as const;
const ORIGINAL = {
  ...scenario([[put('1')], [get()], [get('y')]], [PAUSE, { ...PAUSE, atMs: 900 }]),
  format: SYSTEM_SCENARIO_FORMAT,
};

const completedCall = (
  process: number,
  { operation }: ReturnType<typeof get>,
  from: number,
  to: number,
) => [
  { process, type: 'invoke', time: from, input: operation },
  { process, type: 'ok', time: to, output: null },
];
const outcomeOf = (...events: object[][]) =>
  ({
    history: events.flat(),
    failures: [],
    faultPeriods: [{ fault: 0, fromMs: 4.2, toMs: 80 }],
  }) as unknown as RunOutcome;

const WRITE = completedCall(0, put('1'), 10, 10.1);
const PROBE_READ = completedCall(FIRST_PROBE_PROCESS, get(), 90, 91);
const STALE = outcomeOf(
  WRITE,
  completedCall(1, get(), 10.2, 20),
  completedCall(2, get('y'), 40, 41),
  PROBE_READ,
);

const operationsOf = ({ clients }: Scenario) => clients.flatMap(({ operations }) => operations);

it('withRecordedOrder preserves sub-millisecond event order and keeps only faults that started', () => {
  const ordered = withRecordedOrder(ORIGINAL, STALE) as Scenario;
  expect(operationsOf(ordered).map(spanOf)).toEqual([
    { fromMs: 10, toMs: 11 },
    { fromMs: 12, toMs: 20 },
    { fromMs: 40, toMs: 41 },
  ]);
  expect(ordered.faults).toEqual([{ ...PAUSE, atMs: 4 }]);
  const text = formatScenario(ordered);
  expect(parseScenario(text, 'kept.json')).toEqual(ordered);
  expect(() => parseScenario(text.replace('"toMs": 20', '"toMs": 2'), 'kept.json')).toThrow(
    /at least 12/,
  );
});

it('withRecordedOrder makes a fault wait for its point from the reply that triggered it', () => {
  const point = { call: 'write' } as const;
  const after = { event: 'answers', nth: 2 } as const;
  const crash = { kind: 'crash', target: 0, atMs: 3, forMs: 5, point } as const;
  const ordered = withRecordedOrder(
    { ...ORIGINAL, faults: [{ ...crash, after }] },
    { ...STALE, faultPeriods: [{ fault: 0, fromMs: 30, toMs: 35, point }] },
  );
  expect(ordered?.faults).toEqual([{ ...crash, atMs: 23 }]);
});

it.each([true, false])(
  'shrinks with the recorded event order or the original delays, whichever fails more often (recorded order: %s)',
  async (byOrder) => {
    let runs = 0;
    const execute = (candidate: Scenario): Promise<RunOutcome> => {
      const onX = operationsOf(candidate).filter(({ operation }) => operation.key === 'x');
      const isBetter = onX.some((planned) => spanOf(planned) !== null) === byOrder;
      const reproduces = onX.length === 2 && (isBetter || ++runs % 2 === 0);
      // The probe read that linlab adds sees the stale value in every candidate. The shrinker must
      // still keep the scenario's own read.
      return Promise.resolve(reproduces ? STALE : outcomeOf(WRITE, PROBE_READ));
    };
    const judgement = checkRun(STALE);
    const shrunk = await shrinkFlaky({
      scenario: ORIGINAL,
      execute,
      signature: judgement.signature ?? '',
      guarantees: ['linearizable'],
      isRealTime: true,
      failed: { outcome: STALE, judgement },
      times: 6,
      runsMax: 60,
      msMax: 1,
      elapsedMs: () => 0,
      signal: new AbortController().signal,
    });
    expect(shrunk).toMatchObject({ finished: true, rate: { runs: 6, reproduced: 6 } });
    const shrunkScenario = shrunk?.scenario as Scenario;
    expect(operationsOf(shrunkScenario).map((planned) => spanOf(planned) !== null)).toEqual([
      byOrder,
      byOrder,
    ]);
    expect(shrunkScenario.clients).toHaveLength(2);
  },
);
