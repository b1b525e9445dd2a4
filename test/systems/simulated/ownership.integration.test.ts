// Code runs in the process that it belongs to, and a violation never gives a verdict.
// @module-tag conformance

import assert from 'node:assert';
import { AsyncResource } from 'node:async_hooks';
import { expect, it } from 'vitest';
import type { Fault } from '../../../src/lab/faults/fault.ts';
import { withSystem } from '../../../src/lab/replay/execute.ts';
import { Learned } from '../../../src/systems/simulated/learned.ts';
import { currentProcess, SimulatedProcess } from '../../../src/systems/simulated/process.ts';
import { simulate } from '../../../src/systems/simulated/simulate.ts';
import { outside } from '../../../src/systems/simulated/world.ts';
import { programWith } from './programs.ts';
import { durable, scenarioWith } from './systems.ts';

const realImmediate = setImmediate;

/** Runs `action` in the first process, beside a node. Returns the reason why the run has no verdict. */
async function undecidedAfter(action: (node: SimulatedProcess) => Promise<unknown>) {
  const options = {
    seed: 1,
    cwd: '.',
    stepsMax: 1000,
    audits: false,
    findsTemporaryChanges: false,
    journal: null,
  };
  const { environment } = await simulate(
    { ...options, learned: new Learned(), onUncaught: () => undefined },
    async (inside) => {
      const { machine } = currentProcess() as SimulatedProcess;
      await action(new SimulatedProcess(inside, { ...machine, id: 0, name: 'n0' }));
      for (let turn = 0; turn < 500; turn++) await new Promise((done) => setTimeout(done, 1));
    },
  );
  return environment.world.undecided;
}

it('a promise that another process resolves is an internal error', async () => {
  const undecided = await undecidedAfter(
    (node) => new Promise<void>((done) => node.after(1, done)),
  );
  expect(undecided).toMatch(/^internal error: a callback of the adapter .* in the process of n0/);
});

it('a callback from the real event loop is an internal error, and still has the clock of its node', async () => {
  let year = 0;
  const undecided = await undecidedAfter(async (node) =>
    node.after(1, () => {
      const callback = AsyncResource.bind(() => (year = new Date().getUTCFullYear()));
      outside(() => realImmediate(callback));
    }),
  );
  expect(undecided).toMatch(/^internal error: a callback of n0 .* outside the simulation/);
  expect(year).toBe(2025);
});

it('the ticks that follow an uncaught exception run in their process, wherever a batch ends', async () => {
  const years = new Set();
  const undecided = await undecidedAfter(async (node) => {
    for (let ms = 0; ms < 200; ms++)
      node.after(ms, () => {
        for (let thrown = 0; thrown < 3; thrown++) process.nextTick(() => assert.fail());
        process.nextTick(() => years.add(new Date().getUTCFullYear()));
      });
  });
  expect([undecided, ...years]).toEqual([null, 2025]);
});

it('a process may answer another one through an event', async () => {
  const undecided = await undecidedAfter((node) => {
    const caller = currentProcess() as SimulatedProcess;
    return new Promise<void>((done) => node.after(1, () => caller.after(1, done)));
  });
  expect(undecided).toBeNull();
});

it.each(['crash', 'pause'] as const)(
  'a %s that a log line triggers has its planned start and duration',
  async (kind) => {
    const { cwd } = programWith(`const handle = (key) => {
      for (const byte of Buffer.from('→ read ' + key + '\\n')) process.stdout.write(Buffer.of(byte));
    }`);
    const system = durable('none', [kind], {
      cwd,
      node: { entry: 'server.cjs', args: ({ port }: { port: number }) => [port] },
      sometimes: { read: /→ read y/ },
    });
    const after = { event: 'marks', mark: 'read', nth: 1, fromMs: 900 };
    const faults = [
      // The restart gives the node another clock than that of the clients.
      { kind: 'crash', target: 0, atMs: 500, forMs: 10 },
      { kind, target: 0, atMs: 5, forMs: 100, after },
    ] as Fault[];
    const reads = [
      { kind: 'get', key: 'y', afterMs: 1000 },
      { kind: 'get', key: 'x', afterMs: 2000 },
    ];
    const { faultPeriods, undecided } = await withSystem(system, 'sim', (running) =>
      running.execute(scenarioWith(reads, { faults })),
    );
    expect(undecided).toBeUndefined();
    expect(faultPeriods[1]?.fromMs).toBeCloseTo(1005, -1);
    expect(faultPeriods[1]?.toMs).toBeCloseTo(1120, -2);
  },
);
