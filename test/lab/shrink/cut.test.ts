import { expect, it } from 'vitest';
import { ErrorLog } from '../../../src/lab/campaign/findings/error-log.ts';
import { reduceFailure } from '../../../src/lab/campaign/findings/reduction.ts';
import { checkRun } from '../../../src/lab/run/check-run.ts';
import type { RunOutcome } from '../../../src/lab/run/outcome.ts';
import { EMPTY_OUTCOME } from '../../../src/lab/run/outcome.ts';
import { cutAtViolation } from '../../../src/lab/shrink/cut.ts';
import { get, put, scenario } from '../../systems/server/store.ts';

const crash = (atMs: number) => ({ kind: 'crash', target: 0, atMs, forMs: 500 }) as const;

const SCENARIO = scenario(
  [[put('a'), get(), put('b'), get()]],
  [crash(900), crash(15), crash(700)],
);

/** Each operation starts at a multiple of 100 ms, and takes 10 ms. */
function runWith(reads: readonly [unknown, unknown]) {
  const outputs = [null, reads[0], null, reads[1]];
  const history = (SCENARIO.clients[0]?.operations ?? []).flatMap(({ operation }, nth) => [
    { process: 0, type: 'invoke', time: 100 * nth, input: operation },
    { process: 0, type: 'ok', time: 100 * nth + 10, output: outputs[nth] },
  ]);
  const faultPeriods = [1, 2, 0].map((fault) => {
    const fromMs = SCENARIO.faults[fault]?.atMs ?? 0;
    return { fault, fromMs, toMs: fromMs + 500, replica: 0 };
  });
  const outcome = { ...EMPTY_OUTCOME, history, faultPeriods } as RunOutcome;
  return { outcome, judgement: checkRun(outcome) };
}

function cut(run: ReturnType<typeof runWith>) {
  const signature = run.judgement.signature as string;
  return cutAtViolation(SCENARIO, run, { signature, guarantees: ['linearizable'] });
}

it('a cut keeps the parts up to the first wrong result, and renumbers the faults', () => {
  const result = cut(runWith(['dirty', 'dirty']));
  expect(result?.scenario).toEqual(scenario([[put('a'), get()]], [crash(15)]));
  expect(result?.run.outcome.faultPeriods).toEqual([
    { fault: 0, fromMs: 15, toMs: null, replica: 0 },
  ]);
  expect(result?.run.judgement.verdict).toBe('violation');
});

it('a cut keeps a correct read before the wrong one', () => {
  expect(cut(runWith(['a', 'a']))?.scenario.clients).toEqual(SCENARIO.clients);
});

it('a violation that the system itself reports is not cut at a wrong result', () => {
  const { outcome } = runWith(['dirty', 'b']);
  const complained = { ...outcome, complaint: { anomaly: 'write-skew', sentence: '', core: [] } };
  expect(cut({ outcome: complained, judgement: checkRun(complained) })).toBeNull();
});

it('a failure of real processes that never recurs is reported without its later parts', async () => {
  const judged = runWith(['dirty', 'b']);
  const { finding } = await reduceFailure({
    system: { name: 'rare', capabilities: { live: { followsOrder: true } } },
    host: 'live',
    running: { execute: async () => EMPTY_OUTCOME },
    scenario: SCENARIO,
    signature: judged.judgement.signature,
    guarantees: ['linearizable'],
    judged,
    signal: new AbortController().signal,
    secondsMax: null,
    deadlineMs: Infinity,
    shrink: true,
    isFlaky: true,
    errors: new ErrorLog(),
    onPhase: () => undefined,
  } as never);
  expect(finding?.scenario).toEqual(scenario([[put('a'), get()]], [crash(15)]));
  expect([finding?.original, finding?.record.history.length]).toEqual([SCENARIO, 4]);
});
