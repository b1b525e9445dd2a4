// Tests how a failure that rarely recurs becomes a finding.

import { kvModel } from 'linlab/porcupine';
import { expect, it, onTestFinished, vi } from 'vitest';
import { buildFlakyFinding } from '../../../src/lab/campaign/flaky-finding.ts';
import { checkRun } from '../../../src/lab/run/check-run.ts';
import type { RunOutcome } from '../../../src/lab/run/outcome.ts';
import { clientStep, scenario } from '../../systems/process/store.ts';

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
  const finding = await buildFlakyFinding({
    system: { name: 'slow' },
    host: 'live',
    running: { execute: async () => (runs++ === 0 ? outcome : outcomeOf(null)) },
    scenarios: [scenario([[clientStep(GET)]], [])],
    signature: judgement.signature,
    judged: { outcome, judgement },
    signal: new AbortController().signal,
    shrink: false,
  } as unknown as Parameters<typeof buildFlakyFinding>[0]);
  expect(finding?.rate?.reproduced).toBe(1);
  expect(finding?.record.judgement.verdict).toBe('violation');
  expect(runs * RUN_MS).toBeLessThanOrEqual(180_000);
});
