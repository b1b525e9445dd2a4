// Tests how a slow or rare failure becomes a finding.

import { kvModel } from 'linlab/porcupine';
import { expect, it, onTestFinished, vi } from 'vitest';
import { ErrorLog } from '../../../src/lab/campaign/findings/error-log.ts';
import type { Failure } from '../../../src/lab/campaign/findings/repetition.ts';
import { reduceFailure } from '../../../src/lab/campaign/findings/reduction.ts';
import { checkRun } from '../../../src/lab/run/check-run.ts';
import type { RunOutcome } from '../../../src/lab/run/outcome.ts';
import type { Scenario } from '../../../src/lab/scenario/scenario.ts';
import { crashAt, readAfter, scriptedOutcome } from '../shrink/scripted-system.ts';
import { clientStep, scenario } from '../../systems/server/store.ts';
import { examineFailure } from '../../../src/lab/campaign/findings/finding.ts';
import type { Finding } from '../../../src/lab/campaign/findings/finding.ts';

const GET = { kind: 'get', key: 'x' };

const outcomeOf = (output: string | null) =>
  ({
    model: kvModel,
    history: [
      { type: 'invoke', process: 0, time: 0, input: GET },
      { type: 'ok', process: 0, time: 1, output },
    ],
    failures: [],
    faultPeriods: [],
  }) as unknown as RunOutcome;

it('reports the original run if a slow failure does not recur within the time limit', async () => {
  const RUN_MS = 10_000;
  let runs = 0;
  const clock = vi.spyOn(performance, 'now').mockImplementation(() => runs * RUN_MS);
  onTestFinished(() => clock.mockRestore());
  const outcome = outcomeOf('never written');
  const judgement = checkRun(outcome);
  const { finding } = await reduceFailure({
    system: { name: 'slow', capabilities: {} },
    host: 'live',
    running: { execute: async () => (runs++ === 0 ? outcome : outcomeOf(null)) },
    scenario: scenario([[clientStep(GET)]], []),
    isFlaky: true,
    onPhase: () => undefined,
    signature: judgement.signature,
    judged: { outcome, judgement },
    signal: new AbortController().signal,
    shrink: false,
    errors: new ErrorLog(),
  } as unknown as Failure);
  expect(finding?.rate?.reproduced).toBe(1);
  expect(finding?.record.judgement.verdict).toBe('violation');
  expect(runs * RUN_MS).toBeLessThanOrEqual(180_000);
});

it.each([
  ['expects its trace if all runs are equal', () => '', null, true],
  [
    'expects the trace of the usual wait if only its first run was prolonged',
    (run: number) => String(run === 0),
    null,
    false,
  ],
  ['gets a failure rate if runs differ', (run: number) => String(run), { runs: 10 }, true],
])('a slow failure %s', async (_, saltOf: (run: number) => string, rate, shrink) => {
  let runs = 0;
  const execute = async (candidate: Scenario): Promise<RunOutcome> => {
    const outcome = scriptedOutcome(candidate, true);
    return { ...outcome, traceHash: String(outcome.traceHash) + saltOf(runs++) };
  };
  const original = scenario([[readAfter(0), readAfter(0, 'bad')]], [crashAt(1)]);
  const outcome: RunOutcome = { ...(await execute(original)), mayCatchUp: true };
  const judgement = checkRun(outcome);
  const { finding } = await reduceFailure({
    system: {
      name: 'slow',
      capabilities: { sim: { isExpensive: true } },
      shrinkRunsMax: 100,
      operations: { simpler: () => [] },
    },
    sim: { execute },
    scenario: original,
    signature: judgement.signature,
    guarantees: ['linearizable'],
    judged: { outcome, judgement },
    signal: new AbortController().signal,
    shrink,
    deadlineMs: Infinity,
    errors: new ErrorLog(),
    onPhase: () => undefined,
  } as unknown as Failure);
  expect(finding).toMatchObject({
    rate,
    scenario: { faults: shrink ? [] : original.faults },
    record: { history: { length: shrink ? 2 : 4 } },
  });
  expect(finding?.scenario.expected !== undefined).toBe(rate === null);
});

it('a failure that shrinks to a related signature is reported once', async () => {
  const execute = async (candidate: Scenario): Promise<RunOutcome> => ({
    ...scriptedOutcome(candidate, true),
    complaint: { anomaly: candidate.faults.length > 0 ? 'large' : 'small', sentence: '', core: [] },
  });
  const examine = (known: readonly Finding[]) =>
    examineFailure({
      system: {
        name: 'slow',
        capabilities: { sim: { isExpensive: true } },
        hosts: [],
        shrinkRunsMax: 100,
        operations: { simpler: () => [] },
      },
      running: { execute },
      sim: { execute },
      scenario: scenario([[readAfter(0)]], [crashAt(1)]),
      signature: 'large',
      guarantees: ['linearizable'],
      known: new Map(known.map((finding) => [finding.signature, finding])),
      findingsMax: 1,
      signal: new AbortController().signal,
      shrink: true,
      onPhase: () => undefined,
    } as unknown as Failure);
  const { findings, others } = await examine([]);
  expect([findings, others]).toMatchObject([
    [{ signature: 'small', originalSignature: 'large' }],
    [],
  ]);
  expect(await examine(findings)).toEqual({ findings: [], others: [] });
});

it.each([
  [1, ['large'], ['small']],
  [2, ['large', 'small'], []],
])(
  'with a limit of %i findings, a shrink that meets a second failure gives %j',
  async (findingsMax, found, other) => {
    const execute = async (candidate: Scenario): Promise<RunOutcome> => ({
      ...scriptedOutcome(candidate, true),
      complaint: {
        anomaly: candidate.faults.length > 0 ? 'large' : 'small',
        sentence: '',
        core: [],
      },
    });
    const { findings, others } = await examineFailure({
      system: {
        name: 'fast',
        capabilities: {},
        hosts: [],
        shrinkRunsMax: 30,
        operations: { simpler: () => [] },
      },
      running: { execute },
      sim: { execute },
      scenario: scenario([[readAfter(0)]], [crashAt(1)]),
      signature: 'large',
      guarantees: ['linearizable'],
      known: new Map(),
      findingsMax,
      signal: new AbortController().signal,
      shrink: true,
      onPhase: () => undefined,
    } as unknown as Failure);
    expect(findings.map(({ signature }) => signature)).toEqual(found);
    expect(others.map(({ signature }) => signature)).toEqual(other);
  },
);
