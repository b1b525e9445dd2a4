// Tests roles, setup, connections, state checks and triggers on real processes.

import { describe, expect, it } from 'vitest';
import { narrateRun, renderRunReport } from '../../../src/builtin/reports.ts';
import { Refused } from '../../../src/index.ts';
import { runRecord } from '../../../src/lab/run/record.ts';
import type { Fault } from '../../../src/lab/faults/fault.ts';
import { processSystem } from '../../../src/systems/real/system.ts';
import { withFollowUps } from '../../../src/systems/server/rules/follow-up.ts';
import { appState, appSystem, DB, performOnApp, runOnce } from '../server/app.ts';
import { command, during, executeAndCheck, get, put, scenario, STORE } from '../server/store.ts';

const crash = (target: number, atMs = 100, forMs = 100): Fault => ({
  kind: 'crash',
  target,
  atMs,
  forMs,
});
const ENVIRONMENT = { system: 'app', host: 'live', protocolVersion: 1 } as const;

describe('roles', () => {
  it('clients reach only the main nodes, and the report names the node that responded', async () => {
    const plan = scenario([
      [during(0, 10, put('1')), during(40, 50, get())],
      [during(20, 30, put('2'))],
      [get('y')],
    ]);
    const { outcome, judgement } = await runOnce(appSystem('cache'), plan);
    expect(outcome.nodeNames).toEqual(['app0', 'app1', 'db0']);
    expect(new Set(outcome.responders)).toEqual(new Set([0, 1]));
    // Only one of the two nodes is stale at the end, so the write is not lost.
    expect(judgement.anomaly).toBe('stale-read');
    const story = narrateRun(runRecord(ENVIRONMENT, plan, outcome, judgement)).join('\n');
    expect(story).toMatch(/wrote x = "2" \(at app1\).* read x and got "1" \(at app0\)/);
  });

  it('a node that cannot start while its database is down is restarted until it can', async () => {
    const plan = scenario(
      [[during(0, 10, put('1')), during(2000, 2010, get())]],
      [crash(DB, 100, 1500), crash(0, 200, 100)],
    );
    const { outcome, judgement } = await runOnce(appSystem('', { exitsOnPurpose: true }), plan);
    expect(judgement).toMatchObject({ verdict: 'linearizable' });
    expect(outcome.faultsBegun).toBe(2);
  });

  it('`ready` receives the peer addresses that `command` receives', async () => {
    const seen: unknown[] = [];
    const ready = ({
      nodes,
      roles,
      port,
    }: {
      nodes: readonly { port: number }[];
      roles: object;
      port: number;
    }) =>
      void seen.push([nodes.length, Object.keys(roles), nodes.some((peer) => peer.port === port)]);
    await runOnce(appSystem('', { ready }), scenario([[get()]]));
    expect(seen[0]).toEqual([2, ['db'], false]);
  });

  it.each([
    [{ roles: { db: {} } }, 'roles.db: `command` must be'],
    [{ roles: { db1: { command: 'x' } } }, 'names without digits'],
    [{ command: 'app {redis.port}' }, 'contains {redis.port}, but `roles` has only: db'],
    [{ role: 'db' }, 'same name as `role`'],
    [{ invariants: { ok: () => true } }, 'Add a `state` function'],
    [{ progressWithinMs: 0 }, 'must be a positive integer'],
  ])('the invalid option %j is rejected', (options, message) => {
    expect(() => appSystem('', options as object)).toThrow(message);
  });
});

describe('setup and connections', () => {
  it('each client keeps its own connection, and everything is released in order', async () => {
    const events: string[] = [];
    let opened = 0;
    const system = appSystem<number, string>('', {
      setup: (nodes) => `context of ${String(nodes.length)}`,
      teardown: async (context, [node]) =>
        void events.push(`teardown ${context} ${JSON.stringify(node && (await appState(node)))}`),
      connect: () => opened++,
      close: (client) => void events.push(`close ${String(client)}`),
      perform(node, operation) {
        if (operation.kind === 'put')
          events.push(`${operation.value} on ${String(node.client)} with ${node.context}`);
        return performOnApp(node, operation);
      },
    });
    await runOnce(
      system,
      scenario([[during(0, 1, put('a')), during(4, 5, put('c'))], [during(2, 3, put('b'))]]),
    );
    expect(events.slice(0, 3)).toEqual(
      ['a on 0', 'b on 1', 'c on 0'].map((text) => `${text} with context of 2`),
    );
    expect(events.filter((event) => event.startsWith('close'))).toHaveLength(opened);
    expect(events.at(-1)).toBe('teardown context of 2 {"writes":2}');
  });

  it('a client reconnects after an error or a restart, but not after a refusal', async () => {
    const used: number[] = [];
    let opened = 0;
    const errors = [new Refused('busy'), new Error('broken')];
    const system = appSystem<number, unknown>('', {
      nodes: 1,
      connect: () => opened++,
      perform(node, operation) {
        used.push(node.client);
        const error = errors.shift();
        return error === undefined ? performOnApp(node, operation) : Promise.reject(error);
      },
    });
    await runOnce(
      system,
      scenario([[during(0, 1, get()), during(2, 3, get()), during(300, 301, get())]], [crash(0)]),
    );
    expect(used.slice(0, 4)).toEqual([0, 0, 1, 2]);
  });

  it(
    'a write whose connection cannot be opened has no effect, and the run is not a pass',
    { tags: 'search' },
    async () => {
      const system = appSystem('', {
        timeoutMs: 100,
        progressWithinMs: 100,
        connect: () => Promise.reject(new Error('bad password')),
      });
      const { outcome, judgement } = await runOnce(system, scenario([[put('1')]]));
      expect(outcome.history[1]).toMatchObject({
        type: 'fail',
        note: expect.stringContaining('bad password'),
      });
      expect(judgement.verdict).toBe('unknown');
    },
  );

  it('a failing `setup` is reported by name', async () => {
    const system = appSystem('', { setup: () => Promise.reject(new Error('no such table')) });
    await expect(system.start('live')).rejects.toThrow('app: `setup` failed: Error: no such table');
  });
});

describe('state checks', () => {
  const invariants = {
    'the count never falls': (
      nodes: readonly { state: { writes: number }; previous: { writes: number } | undefined }[],
    ) => nodes.every(({ state, previous = state }) => state.writes >= previous.writes),
  };
  const writeThen = (fault: Fault) =>
    scenario([[during(0, 10, put('1')), during(900, 910, get())]], [{ ...fault, atMs: 700 }]);

  it('an invariant catches a bug that clients cannot see, and the report shows the state', async () => {
    const plan = writeThen(crash(0));
    const { outcome, judgement } = await runOnce(
      appSystem('forget', { state: appState, invariants }),
      plan,
    );
    expect(judgement.anomaly).toBe('invariant:the count never falls');
    expect(judgement.explanation).toContain('app0 has { writes: 0 } and had { writes: 1 } before');
    const html = await renderRunReport(runRecord(ENVIRONMENT, plan, outcome, judgement), {
      command: '',
      version: '',
    });
    expect(html).toContain('<summary>Step by step');
  });

  it.each(['crash', 'wipe'] as const)(
    'the invariant holds for the correct server after a %s',
    async (kind) => {
      const { judgement } = await runOnce(
        appSystem('', { state: appState, invariants }),
        writeThen({ kind, target: 0, atMs: 0, forMs: 100 }),
      );
      expect(judgement.verdict).toBe('linearizable');
    },
  );

  it('a run in which `state` always fails on one node has no verdict', async () => {
    const state = (node: Parameters<typeof appState>[0]) =>
      node.id === 1 ? Promise.reject(new Error('404')) : appState(node);
    const { judgement } = await runOnce(appSystem('', { state, invariants }), scenario([[get()]]));
    expect(judgement).toMatchObject({
      verdict: 'unknown',
      explanation: '`state` never succeeded on app1: Error: 404',
    });
  });

  it.each([
    ['wedge', 'liveness'],
    ['', null],
  ])('the liveness check of the server with the bug "%s" finds %s', async (bug, anomaly) => {
    const clients = [0, 1].map(() => [during(0, 10, put('1')), during(110, 120, get())]);
    const plan = { ...scenario(clients, [crash(DB)]), progressWithinMs: 2000 };
    const { judgement } = await runOnce(appSystem(bug, { progressWithinMs: 2000 }), plan);
    expect([judgement.anomaly, judgement.verdict === 'unknown']).toEqual([anomaly, false]);
  });
});

describe('triggers', () => {
  const pause = (after: NonNullable<Fault['after']>): Fault => ({
    kind: 'pause',
    target: 1,
    after,
    atMs: 0,
    forMs: 20,
  });
  const later = (afterMs: number, step: ReturnType<typeof get>) => ({ ...step, afterMs });

  it('a fault starts when its node prints a line, and never for another node', async () => {
    const faults = [0, 1].map((replica) =>
      pause({ event: 'marks', mark: 'stored', nth: 1, replica }),
    );
    const plan = scenario([[later(300, put('1')), later(500, get())]], faults);
    const { outcome } = await runOnce(appSystem('', { sometimes: { stored: /^stored / } }), plan);
    // The final write prints the line again.
    expect([...outcome.marks]).toEqual([['stored', 2]]);
    expect(outcome.faultPeriods.map(({ fault, fromMs }) => [fault, fromMs >= 300])).toEqual([
      [0, true],
    ]);
  });

  it('a change of leader is recorded and starts a fault', async () => {
    const leader = async ([node]: readonly Parameters<typeof appState>[0][]) =>
      node && (await appState(node)).writes > 0 ? 1 : 0;
    const plan = scenario([[put('1'), later(1500, get())]], [pause({ event: 'leads', nth: 1 })]);
    const { outcome, judgement } = await runOnce(appSystem('', { leader }), plan);
    expect(outcome.leaders?.map(({ replica }) => replica)).toEqual([0, 1]);
    expect(outcome.faultsBegun).toBe(1);
    expect(narrateRun(runRecord(ENVIRONMENT, plan, outcome, judgement)).join('\n')).toContain(
      'a sample shows app1 as the leader',
    );
  });
});

it('an acknowledged write that no node has after a crash is reported as a lost write', async () => {
  const running = await withFollowUps(processSystem({ ...STORE, command: command() }), STORE).start(
    'live',
  );
  const wipe: Fault = { kind: 'wipe', target: 0, atMs: 20, forMs: 10 };
  const { judgement } = await executeAndCheck(
    running,
    scenario([[during(0, 10, put('1'))]], [wipe]),
  );
  await running.stop();
  expect(judgement).toMatchObject({ anomaly: 'lost-write', signature: 'stale-read' });
});
