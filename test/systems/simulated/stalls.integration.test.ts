// Tests the cost and the verdicts of simulated servers that stall, recover slowly or have already failed.

import { describe, expect, it } from 'vitest';
import type { Scenario, SystemUnderTest } from '../../../src/index.ts';
import type { RunOutcome } from '../../../src/lab/run/outcome.ts';
import { Aborted, checkRun } from '../../../src/index.ts';
import type { CampaignRequest } from '../../../src/lab/campaign/request.ts';
import { runCampaign } from '../../../src/lab/campaign/campaign.ts';
import { withSystem } from '../../../src/lab/replay/execute.ts';
import { withExpectation } from '../../../src/lab/run/record.ts';
import type { WatchedOutcome } from '../../../src/lab/run/watch.ts';
import { DEFAULT_LIMITS } from '../../../src/lab/generate/generate.ts';
import { intercept, requestFor } from '../../lab/campaign/map-system.ts';
import { around, AT, fragile, runOn } from '../server/fragile.ts';
import { during, get, put } from '../server/store.ts';
import { withoutRepeat } from './systems.ts';

const CRASH = { kind: 'crash', ...AT } as const;
const STALLING = { ...around([CRASH], 'b'), replicas: 1 };
const MINUTE_MS = 60_000;

const endMsOf = ({ history }: RunOutcome) => history.at(-1)?.time ?? 0;

/** Runs a campaign in the simulator alone, and lists its events and the ends of its runs. */
async function campaignOn(system: SystemUnderTest, changes: Partial<CampaignRequest> = {}) {
  const events: string[] = [];
  const endsMs: number[] = [];
  // Every case of the campaign is the same crash after a write.
  const cases = async () => ({ interpret: () => STALLING, features: () => [] });
  const subject = withoutRepeat<SystemUnderTest>({ ...system, hosts: ['sim'], cases });
  const observed = intercept(subject, async (scenario, execute) => {
    const outcome = await execute(scenario);
    endsMs.push(endMsOf(outcome));
    return outcome;
  });
  const result = await runCampaign({
    ...requestFor(observed, { casesMax: 2, limits: { ...DEFAULT_LIMITS, faults: ['crash'] } }),
    onSuspicion: (index) => events.push(`suspect ${String(index)}`),
    onCleared: (index) => events.push(`clear ${String(index)}`),
    onFailure: (index) => events.push(`fail ${String(index)}`),
    ...changes,
  });
  return { result, events, fullWaits: endsMs.filter((ms) => ms > 15 * MINUTE_MS).length };
}

describe('a campaign on a server with a busy timer', () => {
  // A stall is suspected after 40,000 steps, which this timer reaches in half of the full wait.
  const deaf = fragile('deaf 15', { timeoutMs: 1000 });

  it('shrinks a stall with the short wait, and gives only the result the full wait', async () => {
    const { result, events, fullWaits } = await campaignOn(deaf);
    expect([events, fullWaits]).toEqual([['suspect 0', 'fail 0'], 1]);
    expect(result.verdicts).toMatchObject({ violation: 1, unknown: 0 });
    const [finding] = result.findings;
    expect(finding?.record.judgement.explanation).toContain('kept failing for 20 min');
    expect(finding?.scenario.clients.flatMap(({ operations }) => operations)).toHaveLength(1);
    const { outcome } = await runOn('sim', withoutRepeat(deaf), finding?.scenario as Scenario);
    expect(outcome.traceHash).toBe(finding?.scenario.expected?.traceHash);
  });

  it('leaves a later suspect without a verdict once the stall is a finding', async () => {
    const { result, fullWaits } = await campaignOn(deaf, { findingsMax: null });
    expect([result.verdicts, fullWaits]).toMatchObject([{ violation: 1, unknown: 1 }, 1]);
    expect(result.unknowns[0]?.record.judgement.explanation).toContain('a stall is suspected');
    expect(result.unknowns[0]?.scenario.expected).toBeUndefined();
  });

  it('confirms the case itself without shrinking', async () => {
    const waits = new Set<string | undefined>();
    const { result, events } = await campaignOn(deaf, {
      shrink: false,
      onProgress: ({ waiting }) => void waits.add(waiting),
    });
    expect(waits).toContain('case 0 may have stalled, which further runs are deciding');
    expect(events).toEqual(['suspect 0', 'fail 0']);
    expect(result.findings[0]?.record.judgement.explanation).toContain('kept failing for 20 min');
  });

  it('passes a server that answers again after five minutes', async () => {
    const late = fragile('late 4', { timeoutMs: 1000 });
    const { result, events } = await campaignOn(late);
    expect(events).toEqual(['suspect 0', 'clear 0', 'suspect 1', 'clear 1']);
    expect(result).toMatchObject({
      verdicts: { linearizable: 2, violation: 0, unknown: 0 },
      findings: [],
      others: [],
    });
  });

  it('never reports a suspicion that an interrupt has kept from its full wait', async () => {
    const interrupt = new AbortController();
    const states: number[] = [];
    const { result } = await campaignOn(deaf, {
      signal: interrupt.signal,
      onSuspicion: () => interrupt.abort(),
      onState: ({ sum }) => states.push(sum.cases),
    });
    expect(result).toMatchObject({ verdicts: { violation: 0 }, findings: [], interrupted: true });
    expect(result.unknowns[0]?.case).toBe(0);
    expect(states.at(-1)).toBe(0);
  });
});

describe('a run that has already failed', () => {
  const system = fragile('deaf', { timeoutMs: 1000 });
  const thrown = {
    ...around([]),
    clients: [{ operations: [put('throw'), during(50, 51, get())] }],
  };
  const misread = fragile('deaf', {
    timeoutMs: 1000,
    async perform({ url, signal }, operation) {
      await fetch(`${url}/x${operation.kind === 'put' ? '/a' : ''}`, { signal });
      return operation.kind === 'get' ? 'never written' : null;
    },
  });
  const read = {
    ...around([CRASH]),
    clients: [{ operations: [put('a'), get(), during(500, 501, get())] }],
  };
  const BRIEFLY = { purpose: { kind: 'search', guarantees: ['linearizable'] } };

  it.each([
    ['an exception', system, thrown, 'crash'],
    ['a wrong result', misread, read, 'value-never-written'],
  ])('skips the long waits after %s, and replays so', async (_, subject, scenario, anomaly) => {
    const early: (string | null)[] = [];
    const onEarlyResult = ({ judgement }: never) => early.push(judgement['anomaly']);
    const brief = await runOn('sim', subject, scenario, { ...BRIEFLY, onEarlyResult });
    expect([early, brief.judgement.anomaly]).toEqual([[anomaly], anomaly]);
    expect(endMsOf(brief.outcome)).toBeLessThan(10_000);
    const full = await runOn('sim', subject, scenario);
    expect(endMsOf(full.outcome)).toBeGreaterThan(20 * MINUTE_MS);
    for (const { record } of [brief, full]) {
      const replayed = await runOn('sim', subject, withExpectation(record).scenario);
      expect(replayed.outcome.traceHash).toBe(record.traceHash);
    }
  });

  it.each([
    ['value-never-written', true],
    ['liveness', false],
  ])('skips the long waits in the replay of a saved %s: %s', async (signature, isBrief) => {
    const expected = { verdict: 'violation', signature };
    const { outcome } = await runOn('sim', misread, { ...read, expected } as never);
    expect(endMsOf(outcome) < 10_000).toBe(isBrief);
  });

  it('keeps its waits if the result is wrong only under a stronger guarantee', async () => {
    const { outcome } = await runOn('sim', misread, read, {
      purpose: { kind: 'search', guarantees: [] },
    });
    expect(endMsOf(outcome)).toBeGreaterThan(20 * MINUTE_MS);
  });
});

describe('the final reads of a server that does not answer', () => {
  const keys = ['a', 'b', 'c', 'd', 'e', 'f', 'g', 'h'];
  const scenario = {
    ...around([CRASH]),
    clients: [{ operations: keys.map((key) => put('1', key)) }],
  };
  const system = fragile('deaf', { nodes: 2, strict: false });

  it('wait together after the first key', async () => {
    const { outcome } = await runOn('sim', system, scenario);
    const reads = outcome.history.filter(({ input }) => input?.kind === 'get');
    expect(new Set(reads.map(({ input }) => input?.key)).size).toBe(keys.length);
    expect(endMsOf(outcome)).toBeLessThan(35_000);
  });
});

it('a server that is slow after every start still gets its stall reported', async () => {
  let isWarm = false;
  const system = fragile('deaf', {
    timeoutMs: 1000,
    setup() {
      isWarm = false;
      setTimeout(() => (isWarm = true), 8000);
    },
    async perform({ url, signal }, { kind }) {
      while (kind === 'get' && !isWarm) await new Promise((resume) => setTimeout(resume, 100));
      return (await fetch(`${url}/x${kind === 'put' ? '/a' : ''}`, { signal })).json();
    },
  });
  const { judgement } = await runOn('sim', system, around([CRASH]));
  expect(judgement.anomaly).toBe('liveness');
});

it('an exception from a listener during a run rejects the campaign', async () => {
  const misreading = fragile('plain', {
    // The second read keeps the run waiting after the first has returned a wrong result.
    perform({ clientId = 0 }, { kind }) {
      if (clientId > 0) return new Promise(() => undefined);
      return kind === 'get' ? 'never written' : null;
    },
  });
  const onFailure = () => {
    throw new Error('from the listener');
  };
  await expect(campaignOn(misreading, { onFailure })).rejects.toThrow('from the listener');
});

it('a connection that refuses forever is no stall if a new one works', async () => {
  let opened = 0;
  const system = fragile('plain', {
    setup: () => void (opened = 0),
    connect: () => ++opened,
    perform({ client }) {
      // The first connection belongs to the scenario's client, and the second to the final read.
      if (client === 2) throw new Aborted('channel closed');
      return null;
    },
  });
  const { judgement } = await runOn('sim', system, {
    ...around([]),
    clients: [{ operations: [get()] }],
  });
  expect(judgement.verdict).toBe('linearizable');
});

it('a signal ends a simulated wait without a verdict, and keeps the logs', async () => {
  const interrupt = new AbortController();
  const system = fragile('deaf 5');
  const options = { signal: interrupt.signal, onEarlyResult: () => interrupt.abort() };
  const outcome: WatchedOutcome = await withSystem(system, 'sim', (running) =>
    running.execute(around([CRASH]), options as never),
  );
  expect(checkRun(outcome)).toMatchObject({
    verdict: 'unknown',
    explanation: expect.stringContaining('waited for the system to answer again (n0)'),
  });
  expect(outcome).toMatchObject({ isUnfinished: true, traceHash: null });
  expect(outcome.nodeFiles?.map(({ path }) => path)).toContain('n0.log');
});

it('`perform` gets the run, its client and the attempt', async () => {
  const calls: string[] = [];
  const system = fragile('plain', {
    retries: 2,
    perform({ runId, clientId, attempt = 0 }, { kind }) {
      if (kind === 'put') calls.push(`${String(runId)} ${String(clientId)} ${String(attempt)}`);
      if (kind === 'put' && attempt < 2) throw new Error('timeout');
      return null;
    },
  });
  const clients = [
    { operations: [put('a'), put('b')] },
    { operations: [during(900, 901, put('c'))] },
  ];
  await runOn('sim', system, { ...around([]), clients });
  // The first case of a system runs twice.
  expect(calls.slice(0, 6)).toEqual(
    ['0 1', '0 2', '0 1', '0 2', '1 1', '1 2'].map((call) => `run1 ${call}`),
  );
});
