// Tests what the final checks require after the faults. Each broken store has a correct one that comes close.

import { describe, expect, it } from 'vitest';
import { withExpectation } from '../../../src/lab/run/record.ts';
import { checkRun, Refused, runCampaign } from '../../../src/index.ts';
import { replayScenario } from '../../../src/lab/replay/replay.ts';
import { examineSavedFailure } from '../../../src/lab/replay/examine.ts';
import type { Scenario } from '../../../src/lab/scenario/scenario.ts';
import { straysOf } from '../../../src/systems/real/strays.ts';
import type { TargetNode } from '../../../src/systems/server/definition.ts';
import { around, AT, fragile, runOn } from '../server/fragile.ts';
import { get, put } from '../server/store.ts';
import { withSystem } from '../../../src/lab/replay/execute.ts';
import { plannedCases } from './planned-cases.ts';
import { programWith } from './programs.ts';
import { scenarioWith, withoutRepeat } from './systems.ts';
import { afterOneWrite, crash, enqueues, perform, QUEUE, recovering } from './recovering.ts';

const judge = async (...args: Parameters<typeof runOn>) => (await runOn(...args)).judgement;

/** For runs that retry a write for the whole wait, which are too costly to repeat. */
const judgeOnce = (system: ReturnType<typeof recovering>, scenario: Scenario) =>
  judge('sim', withoutRepeat(system), scenario);

async function findingsOf(system: ReturnType<typeof recovering>, scenario: Scenario) {
  const { findings } = await examineSavedFailure({
    system: { ...system, hosts: ['sim'] },
    host: 'sim',
    scenario: { ...scenario, replicas: system.nodes ?? 1 },
    guarantees: ['linearizable'],
    signal: new AbortController().signal,
    repeats: { times: 1, runsMax: 100, msMax: 60_000, isForced: false },
  });
  return findings;
}

describe('a case with `quietMs`', () => {
  it('shows a loss that the immediate final reads miss', async () => {
    const scenario = afterOneWrite([crash(0)]);
    expect((await judge('sim', recovering('discards'), scenario)).verdict).toBe('linearizable');
    const quiet = { ...scenario, quietMs: 5000 };
    expect((await judge('sim', recovering('discards'), quiet)).anomaly).toBe('lost-write');
    expect((await judge('sim', recovering('plain'), quiet)).verdict).toBe('linearizable');
  });

  const WAITS = [
    ['a default that follows `failoverMs`', { failoverMs: 1200 }, 6000],
    ['`settleMs`', { settleMs: 7000 }, 7000],
  ] as const;

  it.for(WAITS)('is the first case, and waits for %s', async ([, options, ms]) => {
    const system = recovering('plain', { faults: ['crash'], ...options });
    const cases = await plannedCases(system, ({ length }) => length > 0);
    expect(cases).toMatchObject([{ quietMs: ms, faults: [{ kind: 'crash' }] }]);
  });

  it.for(WAITS)(
    'is found and shrunk with a wait for %s',
    { tags: 'search' },
    async ([, options, ms]) => {
      const system = {
        ...recovering('discards', { faults: ['crash'], ...options }),
        hosts: ['sim'],
      };
      const { findings } = await runCampaign({
        system: system as never,
        casesMax: 100,
        findingsMax: 1,
      });
      expect(findings[0]?.scenario.quietMs).toBe(ms);
    },
  );

  it('leaves the items of a partitioned queue to the drain, unlike the next such case', async () => {
    const options = { ...QUEUE, guarantees: ['at-least-once'], faults: ['partition'] };
    const summary = (await plannedCases(recovering('plain', options), ({ length }) => length >= 12))
      .filter(({ faults }) => faults.length > 0)
      .map(({ quietMs, clients }) => [quietMs, JSON.stringify(clients).includes('deq')]);
    expect(summary[0]).toEqual([5000, false]);
    expect(summary.slice(1)).toContainEqual([undefined, true]);
  });

  it('names the wait if that exhausts the steps', async () => {
    const { system } = programWith('const handle = () => null; setInterval(() => {}, 5)');
    const scenario = scenarioWith([{ kind: 'get', key: 'x' }], { quietMs: 600_000 });
    const outcome = await withSystem(system, 'sim', (running) =>
      running.execute(scenario, { stepsMax: 2000 }),
    );
    expect(checkRun(outcome).explanation).toMatch(/left alone to recover. Lower `settleMs`/);
  });

  it('loses the wait in shrinking if the failure does not need it', async () => {
    const quiet = { ...afterOneWrite([crash(0)]), quietMs: 5000 };
    const [finding] = await findingsOf(fragile('forgets'), quiet);
    expect(finding?.original.quietMs).toBe(5000);
    expect(finding?.scenario).not.toHaveProperty('quietMs');
  });

  it('keeps the wait in shrinking if the failure needs it', async () => {
    const [finding] = await findingsOf(recovering('discards'), {
      ...afterOneWrite([crash(0)]),
      quietMs: 5000,
    });
    expect(finding?.scenario.quietMs).toBe(5000);
  });
});

describe('a node that does not answer', () => {
  const scenario = around([crash(2)]);

  it.for([
    ['a default test', {}, scenario],
    ['a test with a deadline', { toleratedFailures: 1 }, { ...scenario, progressWithinMs: 2000 }],
  ] as const)('is a finding in %s', async ([, options, given]) => {
    expect(await judge('sim', recovering('deaf', options), given)).toMatchObject({
      anomaly: 'liveness',
      explanation: expect.stringMatching(/n2 never answered again.*ECONNREFUSED/),
    });
  });

  it('is a finding if `connect` is the callback that fails', async () => {
    const connect = (node: TargetNode) => perform(node, { kind: 'get', key: 'x' }).catch(rethrow);
    const rethrow = (error: Error) =>
      Promise.reject(new Error('no session', { cause: error.cause }));
    const { explanation } = await judge('sim', recovering('deaf', { connect }), scenario);
    expect(explanation).toContain('n2 never answered again');
  });

  it('passes with `strict: false`', async () => {
    const { verdict } = await judge('sim', recovering('deaf', { strict: false }), scenario);
    expect(verdict).toBe('linearizable');
  });

  it('passes if it answers after 40 s, even with a shorter deadline for the cluster', async () => {
    const given = { ...scenario, progressWithinMs: 2000 };
    const { outcome, judgement } = await runOn('sim', recovering('reopens'), given);
    expect(judgement.verdict).toBe('linearizable');
    expect(outcome.responders?.slice(-6)).toContain(2);
  });

  it('passes if it only refuses', async () => {
    const { judgement } = await runOn('sim', recovering('followers'), scenario);
    expect(judgement.verdict).toBe('linearizable');
  });

  it('has no verdict if it is silent without faults, and passes once the adapter says so', async () => {
    expect(await judge('sim', recovering('standby'), scenario)).toMatchObject({
      verdict: 'unknown',
      explanation: expect.stringContaining('throw `Refused`'),
    });
    const declared = (node: TargetNode, operation: object) =>
      node.id === 2 ? Promise.reject(new Refused('standby')) : perform(node, operation);
    const { verdict } = await judge('sim', recovering('standby', { perform: declared }), scenario);
    expect(verdict).toBe('linearizable');
  });

  it('passes if a custom fault without `undo` may have retired it', async () => {
    const customFaults = { retire: { apply: ({ stop }: { stop: () => unknown }) => stop() } };
    const retire = { kind: 'custom', name: 'retire', ...AT, target: 2 } as const;
    const { verdict } = await judge('sim', recovering('deaf', { customFaults }), around([retire]));
    expect(verdict).toBe('linearizable');
  });
});

describe('writes after a recovery', () => {
  const scenario = around([crash(0)]);

  it.for([
    ['errors', 'HTTP 500'],
    ['refuses', 'ask another node'],
  ])('are a finding if the store %s, although no client writes', async ([mode = '', note]) => {
    expect(await judgeOnce(recovering(mode), scenario)).toMatchObject({
      anomaly: 'liveness',
      explanation: expect.stringMatching(`never accepted a write again.*${note}`),
    });
  });

  it.for([
    ['work again after 40 s', 'warming', {}],
    ['work on only one node', 'followers', {}],
    ['fail in a test with `strict: false`', 'errors', { strict: false }],
  ] as const)('pass if they %s', async ([, mode, options]) => {
    const { judgement } = await runOn('sim', recovering(mode, options), scenario);
    expect(judgement.verdict).toBe('linearizable');
  });

  it('are not added if a client has written since the faults', async () => {
    const { outcome } = await runOn('sim', recovering('plain'), around([crash(0)], 'b'));
    expect(outcome.history.filter(({ input }) => input?.kind === 'put')).toHaveLength(2);
  });

  it('are a finding in a queue, unless it also rejects them without faults', async () => {
    const given = enqueues([crash(0)], 3);
    expect((await judgeOnce(recovering('refuses', QUEUE), given)).anomaly).toBe('liveness');
    expect((await judgeOnce(recovering('bounded', QUEUE), given)).verdict).toBe('linearizable');
  });

  it('are no finding if the store rejects a second write of a key on purpose', async () => {
    expect(await judgeOnce(recovering('once'), afterOneWrite([crash(0)]))).toMatchObject({
      verdict: 'unknown',
      explanation: expect.stringContaining('reject such a write on purpose'),
    });
  });

  it(
    'are no finding in a turn if the earlier checks have filled the queue',
    { tags: 'search' },
    async () => {
      const system = recovering('bounded', { ...QUEUE, nodes: 2, toleratedFailures: 1 });
      const turn = { kind: 'pause', target: 1, atMs: 0, forMs: 0, turn: 1 } as const;
      expect(await judgeOnce(system, { ...enqueues([turn], 0), replicas: 2 })).toMatchObject({
        verdict: 'unknown',
        explanation: expect.stringContaining('with all nodes up'),
      });
    },
  );

  it('count as strays if they follow the drain of a queue, because a job may outlive the run', async () => {
    const system = recovering('plain', { ...QUEUE, guarantees: ['at-least-once'] });
    const { outcome } = await runOn('sim', system, enqueues([{ ...crash(0), forMs: 2500 }], 2));
    expect(straysOf(outcome).at(-1)).toEqual({ kind: 'enq', value: '95000.' });
  });
});

describe('a client that a broken connection has made useless', () => {
  const scenario = around([{ kind: 'pause', target: 0, atMs: 1050, forMs: 1500 }, crash(0)]);
  const withClient = (client: { isClosed?: boolean }, node: TargetNode, operation: object) =>
    client.isClosed
      ? Promise.reject(new Error('Channel closed'))
      : perform(node, operation).catch((error) =>
          Promise.reject(((client.isClosed = true), error)),
        );

  it('is replaced within the deadline of `progressWithinMs`', async () => {
    let isFirst = true;
    const system = recovering('plain', {
      nodes: 1,
      connect: () => ({ isClosed: false }),
      // The first final read breaks its connection, which then refuses everything.
      perform(
        node: TargetNode & { client: { isClosed: boolean }; clientId: number },
        call: object,
      ) {
        if (node.clientId > 0 && (isFirst || node.client.isClosed)) {
          [isFirst, node.client.isClosed] = [false, true];
          throw new Refused('Channel closed');
        }
        return perform(node, call);
      },
    });
    const running = await system.start('live');
    const given = { ...around([]), progressWithinMs: 10_000 };
    const outcome = await running.execute(given).finally(() => running.stop());
    expect(checkRun(outcome).verdict).toBe('linearizable');
  });

  it.for([null, 2000])(
    'gives no finding if it comes from `setup`, with the deadline %s',
    async (progressWithinMs) => {
      const system = recovering('plain', {
        nodes: 1,
        setup: () => ({}),
        perform: (node: TargetNode & { context: object }, operation: object) =>
          withClient(node.context, node, operation),
      });
      expect(await judge('sim', system, { ...scenario, progressWithinMs })).toMatchObject({
        verdict: 'unknown',
        explanation: expect.stringContaining('Open it in `connect`'),
      });
    },
  );
});

describe('a write that all final reads miss', () => {
  const scenario = afterOneWrite([]);

  it('is only a stale read if it appears later', async () => {
    const judgement = await judge('sim', recovering('late'), scenario);
    expect(judgement).toMatchObject({ anomaly: 'stale-read', signature: 'stale-read' });
    expect(judgement.explanation).not.toContain('lost');
  });

  it('is called lost with the trace and signature of a run that does not wait', async () => {
    const run = (options: object) => runOn('sim', fragile('forgets'), around([crash(0)]), options);
    const [shown, brief] = [await run({}), await run({ trace: false, hash: false })];
    expect([shown.judgement.anomaly, brief.judgement.anomaly]).toEqual([
      'lost-write',
      'stale-read',
    ]);
    expect(shown.judgement.signature).toBe(brief.judgement.signature);
    expect(shown.outcome.traceHash).toBe(brief.outcome.traceHash);
  });
});

describe('a fault that outlasts the clients', () => {
  // The store deletes its data 3 s after its restart, which only the full partition outlasts.
  const isolate = { kind: 'isolate', target: 2 } as const;
  const partition = { kind: 'partition', shape: isolate, atMs: 50, forMs: 8000 } as const;
  const shortened = {
    ...around([partition, { ...crash(0), forMs: 1000 }]),
    replicas: 3,
    clients: [{ operations: [put('a'), { ...get(), afterMs: 60 }] }],
  };
  const replay = (mode: string, given = shortened) =>
    replayScenario({ system: recovering(mode), host: 'sim', scenario: given, isExact: true });

  it('gets its full length in a replay', async () => {
    expect((await judge('sim', recovering('discards'), shortened)).verdict).toBe('linearizable');
    const { verdict, record } = await replay('discards');
    expect(verdict).toBe('violation');
    expect(record.history.at(-1)?.time).toBeGreaterThan(8000);
    expect(record.scenario.backgroundMs).toBe(0);
  });

  it('keeps a saved trace that passes either way', async () => {
    const { record } = await runOn('sim', recovering('plain'), shortened);
    const { exact } = await replay('plain', withExpectation(record).scenario as never);
    expect(exact.traceHash).toBe(record.traceHash);
  });

  it('gets its full length before it is shrunk', { tags: 'search' }, async () => {
    const findings = await findingsOf(recovering('discards'), shortened);
    expect(findings.map(({ signature }) => signature)).toEqual(['stale-read']);
  });
});

it('a network fault that meets no traffic does not claim that simulated nodes bypass linlab', async () => {
  const drop = { kind: 'drop', perMille: 1000, atMs: 100, forMs: 50 } as const;
  const { outcome } = await runOn('sim', recovering('plain'), around([drop]));
  expect(outcome.ineffectiveFaults?.[0]?.reason).toContain('the nodes sent each other nothing');
});

it('a disk that fills up during a restart delays the node only for that fault', async () => {
  const full = { kind: 'disk-full', target: 0, atMs: 151, forMs: 500 } as const;
  const system = recovering('plain', { nodes: 1, exitsOnPurpose: ['disk-full'] });
  const { outcome, judgement } = await runOn('sim', system, afterOneWrite([crash(0), full]));
  expect(judgement.verdict).toBe('linearizable');
  expect(outcome.log?.some(({ text }) => text.includes('ENOSPC'))).toBe(true);
  expect(outcome.faultPeriods[1]?.toMs).toBeLessThan(1000);
});
