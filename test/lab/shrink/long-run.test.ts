// A failure of real processes in a case of one minute shrinks without another run of that length.

import { kvModel } from 'linlab/porcupine';
import { expect, it, onTestFinished, vi } from 'vitest';
import { formatScenario, parseScenario } from '../../../src/builtin/formats.ts';
import { ErrorLog } from '../../../src/lab/campaign/findings/error-log.ts';
import type { Failure } from '../../../src/lab/campaign/findings/repetition.ts';
import { reduceFailure } from '../../../src/lab/campaign/findings/reduction.ts';
import type { Fault } from '../../../src/lab/faults/fault.ts';
import { checkRun, checkVerdict } from '../../../src/lab/run/check-run.ts';
import type { RunOptions, RunOutcome } from '../../../src/lab/run/outcome.ts';
import type { Scenario } from '../../../src/lab/scenario/scenario.ts';
import { SYSTEM_SCENARIO_FORMAT } from '../../../src/lab/scenario/scenario.ts';
import { FIRST_PROBE_PROCESS } from '../../../src/lab/scenario/size.ts';
import { spanOf } from '../../../src/lab/scenario/span.ts';
import { condense } from '../../../src/lab/shrink/condense.ts';
import { DEFAULT_SHRINK_HOOKS } from '../../../src/lab/shrink/hooks.ts';
import { sizeOf } from '../../../src/lab/shrink/parts.ts';
import { timelineOf } from '../../../src/lab/shrink/timeline.ts';
import { fragile } from '../../systems/server/fragile.ts';
import { get, put, scenario } from '../../systems/server/store.ts';

const WRITES = Array.from({ length: 120 }, (_, nth) => ({
  ...put(`${String(nth)}.`, `k${String(nth)}`),
  span: { fromMs: 500 * nth },
}));
const FAULTS = Array.from({ length: 30 }, (_, nth): Fault => ({
  kind: nth === 15 ? 'crash' : 'pause',
  target: 0,
  atMs: 2000 * nth + 100,
  forMs: 300,
}));
const LONG = {
  ...scenario([WRITES], FAULTS),
  format: SYSTEM_SCENARIO_FORMAT,
};

type Bug = 'loss' | 'crash' | 'liveness' | 'none';

/** A crash causes the bug. A loss affects only the key `k3`. */
function run({ clients, faults }: Scenario, bug: Bug): RunOutcome {
  const crashMs = faults.find(({ kind }) => kind === 'crash')?.atMs ?? Infinity;
  const writes = clients.flatMap(({ operations }, process) =>
    operations.map((planned) => ({
      process,
      input: planned.operation,
      time: spanOf(planned)?.fromMs ?? planned.afterMs,
    })),
  );
  const endMs =
    400 + Math.max(0, ...writes.map(({ time }) => time), ...faults.map(({ atMs }) => atMs));
  const history: object[] = writes.flatMap(({ process, input, time }) => [
    { process, type: 'invoke', time, input },
    {
      process,
      type: bug === 'liveness' && time > crashMs ? 'fail' : 'ok',
      time: time + 1,
      output: null,
    },
  ]);
  const isStruck = crashMs < Infinity;
  if (
    bug === 'loss' &&
    isStruck &&
    writes.some(({ input, time }) => input.key === 'k3' && time < crashMs)
  )
    history.push(
      { process: FIRST_PROBE_PROCESS, type: 'invoke', time: endMs, input: get('k3').operation },
      { process: FIRST_PROBE_PROCESS, type: 'ok', time: endMs, output: null },
    );
  const failure = {
    kind: bug,
    atMs: bug === 'crash' ? crashMs + 50 : endMs,
    detail: '',
    replica: 0,
  };
  return {
    history,
    model: kvModel,
    virtualMs: endMs,
    failures: isStruck && (bug === 'crash' || bug === 'liveness') ? [failure] : [],
    faultPeriods: faults.map(({ atMs, forMs }, fault) => ({
      fault,
      fromMs: atMs + fault,
      toMs: atMs + fault + forMs,
    })),
  } as unknown as RunOutcome;
}

/** `later` selects the bug of each further run. Such a run takes `startMs` longer than its schedule. */
async function shrinkLong(
  bug: Bug,
  later: (options: RunOptions) => Bug = () => bug,
  long: Scenario = LONG,
  startMs = 0,
) {
  const original = run(long, bug);
  const judgement = checkVerdict(original);
  // A worker cannot send the model. A node that exits makes the candidates impatient.
  const { model: _, ...outcome } = { ...original, mayBeDamaged: true } as const;
  const tried: Scenario[] = [];
  let elapsedMs = 0;
  const clock = vi.spyOn(performance, 'now').mockImplementation(() => elapsedMs);
  onTestFinished(() => clock.mockRestore());
  const execute = (candidate: Scenario, options: RunOptions = {}): Promise<RunOutcome> => {
    const result = run(candidate, later(options));
    tried.push(candidate);
    elapsedMs += startMs + result.virtualMs;
    return Promise.resolve(result);
  };
  const { finding } = await reduceFailure({
    ...{ system: fragile('safe'), host: 'live', running: { execute }, scenario: long },
    ...{
      signature: judgement.signature,
      guarantees: ['linearizable'],
      judged: { outcome, judgement },
    },
    ...{ isFlaky: true, shrink: true, secondsMax: 60, deadlineMs: Infinity },
    signal: new AbortController().signal,
    onPhase: () => undefined,
    errors: new ErrorLog(),
  } as unknown as Failure);
  return { finding, size: finding && sizeOf(finding.scenario), tried, elapsedMs };
}

it('shrinks a loss that only the final reads show in less time than the original run', async () => {
  const { finding, size, elapsedMs } = await shrinkLong('loss');
  expect(size).toEqual({ operations: 1, faults: 1 });
  expect(finding?.rate).toMatchObject({ runs: 6, reproduced: 6 });
  expect(elapsedMs).toBeLessThan(30_000);
});

it.for(['crash', 'liveness'] as const)(
  'tries the guilty fault of a %s failure first',
  async (bug) => {
    const { size, tried } = await shrinkLong(bug);
    expect(tried[0]?.faults).toMatchObject([{ kind: 'crash' }]);
    expect(size).toEqual({ operations: 0, faults: 1 });
  },
);

it('tries a later restart of all nodes second, with the write that follows those on the key', async () => {
  const restart = [0, 1, 2].map((target): Fault => ({
    kind: 'crash',
    target,
    atMs: 70_000,
    forMs: 50,
  }));
  const { tried } = await shrinkLong('loss', () => 'loss', {
    ...LONG,
    replicas: 3,
    faults: [...FAULTS, ...restart],
  });
  const [, second] = tried.filter(({ faults }) => faults.length > 0);
  expect(second?.faults).toHaveLength(3);
  expect(second?.clients[0]?.operations.map(({ operation }) => operation.key)).toEqual([
    'k3',
    'k4',
  ]);
});

it('reports the original run if the failure never recurs', async () => {
  const { finding, size, elapsedMs } = await shrinkLong('loss', () => 'none');
  expect(size).toEqual(sizeOf(LONG));
  expect(finding?.record.history).toEqual(run(LONG, 'loss').history);
  expect(elapsedMs).toBeLessThan(180_000);
});

/** A case of a few seconds, in which each key has its own client. */
const SHORT: Scenario = {
  ...LONG,
  replicas: 3,
  clients: WRITES.slice(0, 20).map((write, nth) => ({
    operations: [{ ...write, span: { fromMs: 10 * nth } }],
  })),
  faults: [{ kind: 'crash', target: 0, atMs: 1000, forMs: 3000, untilFailover: true }],
};

it('tries the planned schedule of the violated key first, without the other clients', async () => {
  const { tried } = await shrinkLong('loss', () => 'loss', SHORT);
  const first = tried.find(({ faults }) => faults.length > 0);
  expect(first?.clients).toEqual([{ firstReplica: 0, ...SHORT.clients[3] }]);
  expect(first?.faults).toEqual(SHORT.faults);
});

it('keeps the result and the time limit if the failure does not recur with a trace', async () => {
  const later = ({ trace }: RunOptions): Bug => (trace ? 'none' : 'loss');
  const { size, elapsedMs } = await shrinkLong('loss', later, SHORT, 20_000);
  expect(size).toEqual({ operations: 1, faults: 1 });
  // One empty run supplies the model before shrinking starts.
  expect(elapsedMs - 20_400).toBeLessThanOrEqual(180_000);
});

it('measures the failure rate of slow runs for a quarter of the time limit', async () => {
  const { finding } = await shrinkLong('loss', () => 'loss', SHORT, 15_000);
  expect(finding?.rate).toMatchObject({ runs: 3, reproduced: 3 });
});

it('gives no candidate the full wait for a stall that is not the failure', async () => {
  const purposes: unknown[] = [];
  await shrinkLong('loss', ({ purpose }) => (purposes.push(purpose?.kind), 'loss'), SHORT);
  expect(new Set(purposes.slice(1))).toEqual(new Set(['screening']));
});

it('condense keeps one-shot clients, simultaneous faults and the role of each target', () => {
  const original: Scenario = {
    ...LONG,
    replicas: 3,
    clients: [{ oneShot: true, operations: [{ ...put('a'), afterMs: 9000 }] }],
    faults: [1, 2].map((target) => ({ kind: 'crash', target, atMs: 20_000, forMs: 50 })),
  };
  const outcome = { ...run(original, 'none'), leaders: [{ atMs: 5000, replica: 2 }] };
  const { parts } = timelineOf(original, { outcome, judgement: checkRun(outcome) });
  const condensed = condense(original, outcome, parts, DEFAULT_SHRINK_HOOKS);
  expect(parseScenario(formatScenario(condensed), 'short.json')).toMatchObject({
    backgroundMs: 0,
    clients: [{ oneShot: true, firstReplica: 2, operations: [{ afterMs: 200 }] }],
    faults: [1, 0].map((target) => ({ target, atMs: 401, forMs: 50 })),
  });
});
