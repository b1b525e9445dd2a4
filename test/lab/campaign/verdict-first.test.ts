// Tests that a failure is announced and saved before it is explained, and that shrinking stops in time.

import { existsSync, readFileSync, writeFileSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { PassThrough } from 'node:stream';
import { ILLEGAL, UNKNOWN } from 'linlab/porcupine';
import { expect, it, onTestFinished, vi } from 'vitest';
import { parseScenario } from '../../../src/builtin/formats.ts';
import { runCampaign } from '../../../src/lab/campaign/campaign.ts';
import { ErrorLog } from '../../../src/lab/campaign/findings/error-log.ts';
import type { Failure } from '../../../src/lab/campaign/findings/repetition.ts';
import { reduceFailure } from '../../../src/lab/campaign/findings/reduction.ts';
import { executeOnce } from '../../../src/lab/replay/execute.ts';
import { checkRun, checkVerdict, isUnexplained } from '../../../src/lab/run/check-run.ts';
import type { AnyModel } from '../../../src/lab/run/operations.ts';
import type { RunOutcome } from '../../../src/lab/run/outcome.ts';
import { EMPTY_OUTCOME } from '../../../src/lab/run/outcome.ts';
import { describeRate } from '../../../src/lab/run/rate.ts';
import type { Scenario } from '../../../src/lab/scenario/scenario.ts';
import { performCampaign } from '../../../src/runner/campaign/campaign.ts';
import { scenario } from '../../systems/server/store.ts';
import { readAfter, scriptedOutcome } from '../shrink/scripted-system.ts';
import { mapSystem, requestFor } from './map-system.ts';
import { checkInterruptibly } from '../../../src/lab/run/interruptible-check.ts';
import { testSystem } from '../../../src/test-system.ts';

/** Every result is wrong. Without faults, only an explanation passes an unknown result. */
const rejectingModel = (onUnknown: () => void = () => undefined): AnyModel => ({
  name: 'rejecting',
  init: () => 0,
  step(state: unknown, _input: unknown, output: unknown) {
    if (output !== UNKNOWN) return ILLEGAL;
    onUnknown();
    return state;
  },
});

const READS = scenario([Array.from({ length: 40 }, () => readAfter(0, 'bad'))], []);

it('a campaign announces a failure before it explains it', async () => {
  const events = new Set<string>();
  const system = mapSystem({ model: rejectingModel(() => events.add('explained')) });
  const onFailure = (_: number, explanation: string): void => void events.add(explanation);
  const { findings } = await runCampaign(
    requestFor(system, { casesMax: 1, shrink: false, onFailure }),
  );
  expect([...events][0]).toBe(
    'No order of the operations is consistent with their results and timing.',
  );
  expect(findings[0]?.record.judgement.core).toHaveLength(1);
});

it('an error in an explanation leaves the violation', () => {
  const model = {
    ...rejectingModel(),
    classify: (): never => {
      throw new Error('no name');
    },
  };
  const { verdict, explanation } = checkRun({ ...scriptedOutcome(READS, true), model });
  expect(verdict).toBe('violation');
  expect(explanation).toContain('threw during the explanation: Error: no name');
});

it('checkVerdict has the signature of checkRun if the model names the anomaly', () => {
  const model = { ...rejectingModel(), classify: () => ({ anomaly: 'named', sentences: [] }) };
  expect(checkVerdict({ ...scriptedOutcome(READS, true), model }).signature).toBe('named');
});

it(
  'the conflict of a long log is its close-up if the core cannot be minimized',
  { tags: 'slow' },
  () => {
    const model = {
      name: 'log',
      init: () => [null, null],
      step(
        [first, last]: unknown[],
        { kind, value }: { kind: string; value?: number },
        output: unknown,
      ) {
        if (kind === 'add') return [first ?? value, value];
        if (kind === 'trim') return [last, last];
        return output === UNKNOWN || output === first ? [first, last] : ILLEGAL;
      },
    };
    const rounds = Array.from({ length: 30 }, (_, value) => [
      { kind: 'add', value },
      { kind: 'trim' },
    ]);
    const history = [...rounds.flat(), { kind: 'oldest' }].flatMap((input, time) => [
      { type: 'invoke', process: 0, time, input },
      { type: 'ok', process: 0, time, output: 0 },
    ]);
    expect(checkRun({ model, history, failures: [] } as unknown as RunOutcome).core).toHaveLength(
      3,
    );
  },
);

const failureOf = (
  execute: (candidate: Scenario) => Promise<RunOutcome>,
  changes: Partial<Failure>,
): Failure =>
  ({
    system: { name: 'scripted', capabilities: {}, operations: { simpler: () => [] } },
    host: 'sim',
    sim: { execute },
    running: { execute },
    scenario: READS,
    guarantees: ['linearizable'],
    judged: null,
    signal: new AbortController().signal,
    deadlineMs: Infinity,
    onPhase: () => undefined,
    errors: new ErrorLog(),
    ...changes,
  }) as unknown as Failure;

it('a failure from a worker gets its explanation even if it never recurs', async () => {
  const { model: _, ...outcome } = scriptedOutcome(READS, true);
  const model = rejectingModel();
  const judged = { outcome, judgement: checkVerdict({ ...outcome, model }) };
  const { finding } = await reduceFailure(
    failureOf(async () => ({ ...outcome, model, history: [] }), {
      judged,
      signature: 'non-linearizable',
    }),
  );
  expect(finding?.record.judgement.core).toHaveLength(1);
});

it.each<[string, Partial<Failure>, number]>([
  ['an interrupt', { signal: AbortSignal.abort() }, 25],
  ['the time limit', { secondsMax: 10 }, 32],
  ['the time limit if runs differ', { secondsMax: 10, isFlaky: true }, 32],
])('shrinking stops after %s', async (_, changes, runsMax) => {
  let runs = 0;
  const clock = vi.spyOn(performance, 'now').mockImplementation(() => 1000 * runs);
  onTestFinished(() => clock.mockRestore());
  const execute = async (candidate: Scenario): Promise<RunOutcome> => {
    runs++;
    return scriptedOutcome(
      candidate,
      JSON.stringify(candidate.clients) === JSON.stringify(original.clients),
    );
  };
  const original = scenario([Array.from({ length: 40 }, (__, ms) => readAfter(ms, 'bad'))], []);
  const signature = String(checkRun(scriptedOutcome(original, true)).signature);
  const { finding } = await reduceFailure(
    failureOf(execute, { ...changes, scenario: original, signature, shrink: true }),
  );
  expect(finding).toMatchObject({ signature, shrunkToTheEnd: false });
  expect(runs).toBeLessThanOrEqual(runsMax);
});

it('the rate of a stall on real processes says that its runs had a short wait', async () => {
  const failures = [{ kind: 'liveness', atMs: 60_000, detail: 'it is stuck' }] as const;
  const outcome = { ...EMPTY_OUTCOME, failures };
  const judged = { outcome, judgement: checkVerdict(outcome) };
  const { finding } = await reduceFailure(
    failureOf(async () => outcome, {
      host: 'live',
      isFlaky: true,
      shrink: false,
      signature: 'liveness',
      judged,
    }),
  );
  expect(finding?.rate && describeRate(finding.rate)).toContain(
    'runs that waited only a few seconds',
  );
});

it.each([true, false])(
  'a campaign saves a failure before shrinking it (writable: %s)',
  { tags: 'slow' },
  async (isWritable) => {
    const cwd = mkdtempSync(join(tmpdir(), 'linlab-unshrunk-'));
    onTestFinished(() => rmSync(cwd, { recursive: true }));
    if (!isWritable) writeFileSync(join(cwd, 'unshrunk'), '');
    const file = join(cwd, 'unshrunk/seed-1-case-0.json');
    const system = mapSystem({ model: rejectingModel() });
    let saved = '';
    const { result } = await performCampaign(
      {
        cwd,
        env: {},
        command: 'linlab',
        stderr: new PassThrough(),
        readStdin: async () => new Uint8Array(),
      },
      {
        ...requestFor(system, { casesMax: 1 }),
        id: '',
        strategies: ['random-walk'],
        systemGiven: 'map',
        out: '.',
        workers: 1,
        redis: null,
        resumed: null,
        corpus: null,
        rerunCommand: () => '',
      },
      {
        update({ phase }) {
          if (phase === 'shrinking' && isWritable) saved = readFileSync(file, 'utf8');
        },
        log: () => undefined,
        end: () => undefined,
      },
    );
    expect(result.findings).toHaveLength(1);
    if (!isWritable) return;
    expect(existsSync(join(cwd, 'unshrunk'))).toBe(false);
    const { judgement } = await executeOnce(system, 'sim', parseScenario(saved, file));
    expect(judgement.verdict).toBe('violation');
  },
);

it(
  'Ctrl-C ends an explanation inside the model, and still reaches its listener',
  { tags: 'slow' },
  () => {
    const listener = vi.fn();
    process.on('SIGINT', listener);
    onTestFinished(() => void process.off('SIGINT', listener));
    const describeOperation = (): never => {
      process.kill(process.pid, 'SIGINT');
      for (;;);
    };
    const model = { ...rejectingModel(), describeOperation };
    const result = checkInterruptibly({ ...scriptedOutcome(READS, true), model });
    expect([result.verdict, isUnexplained(result)]).toEqual(['violation', true]);
    expect(listener).toHaveBeenCalledOnce();
  },
);

it('a Ctrl-C just before a quick explanation reaches its listener', async () => {
  const listener = vi.fn();
  process.on('SIGINT', listener);
  onTestFinished(() => void process.off('SIGINT', listener));
  process.kill(process.pid, 'SIGINT');
  checkInterruptibly({ ...scriptedOutcome(READS, true), model: rejectingModel() });
  await vi.waitFor(() => expect(listener).toHaveBeenCalledOnce());
});

it('testSystem saves a failure before it explains it', { tags: 'slow' }, async () => {
  const out = mkdtempSync(join(tmpdir(), 'linlab-unshrunk-'));
  onTestFinished(() => rmSync(out, { recursive: true }));
  let wasSaved: boolean | undefined;
  const model = rejectingModel(() => (wasSaved ??= existsSync(join(out, 'unshrunk'))));
  await expect(
    testSystem(mapSystem({ model }), { seed: 1, cases: 1, shrink: false, out }),
  ).rejects.toThrow('failed in case 0');
  expect([wasSaved, existsSync(join(out, 'unshrunk'))]).toEqual([true, false]);
});
