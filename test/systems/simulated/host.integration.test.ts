// Tests what the simulator reports about programs that fail, or that try to leave the simulation.

import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import type { AddressInfo } from 'node:net';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { checkRun } from '../../../src/lab/run/check-run.ts';
import { SimulatedNetwork } from '../../../src/systems/simulated/net/network.ts';
import type { Step } from './systems.ts';
import { agents, placeOf, runAgents, scenarioWith } from './systems.ts';
import { sampleOf } from '../../support/runs.ts';

const runAction = (action: string) =>
  runAgents([
    [0, action],
    [100, 'pid', 1],
  ]);

const [SPIN, SPIN_BODY] = ['function spin', 'for (;;);'].map((text) => placeOf('agent.mjs', text));

describe('a failing node', () => {
  it.each(
    sampleOf([
      ['throw', /^n0 threw RangeError: bad term in .*expire.*agent\.mjs:\d+/],
      ['reject', /^n0 threw RangeError: bad term in .*reject.*agent\.mjs:\d+/],
      [
        'loop',
        new RegExp(`^n0 loops forever in spin \\(test.*(${SPIN}|${SPIN_BODY})\\), called by loop `),
      ],
      ['awaitLoop', /^n0 loops forever in awaitLoop /],
    ]),
  )(
    'is a finding with its stack after the action "%s"',
    { tags: 'sampled' },
    async (action, detail) => {
      const { failures } = await runAction(action);
      expect(failures).toMatchObject([{ kind: 'crash', detail: expect.stringMatching(detail) }]);
      expect(failures.some((failure) => 'isEndless' in failure)).toBe(/loop/i.test(action));
    },
  );

  it.each(sampleOf(['slowBurst', 'slowCallbacks']))(
    'is no endless loop after the action "%s"',
    { tags: 'sampled' },
    async (path) => {
      const host = await agents().start('sim');
      // The first case runs twice.
      await host.execute(scenarioWith([], { replicas: 2 }));
      const outcome = await host.execute(
        scenarioWith([{ kind: 'call', path, node: 0 }], { replicas: 2 }),
      );
      expect(outcome).toMatchObject({
        failures: [],
        history: [{ type: 'invoke' }, { type: 'ok' }],
      });
    },
  );

  it('is no finding if it handles the uncaught exception', async () => {
    const { failures, undecided } = await runAction('throwWithHandler');
    expect([failures, undecided]).toEqual([[], undefined]);
  });

  it('is a finding if it exits without a fault', async () => {
    const { failures } = await runAction('exit');
    expect(failures).toMatchObject([
      { kind: 'crash', detail: expect.stringContaining('with exit code 3') },
    ]);
  });

  it('is an error in the definition if it cannot start', async () => {
    await expect(agents({ args: ['no port'] }).start('sim')).rejects.toThrow(
      /node \d exited[^]*RangeError.*port should be/,
    );
  });
});

describe('heavy traffic', () => {
  it('is a storm with a repeatable trace if each datagram causes two more', async () => {
    const outcome = await runAgents([
      [0, 'echoTwice'],
      [0, 'echoTwice', 1],
      [0, 'sendDatagram'],
      [1000, 'pid'],
    ]);
    expect(checkRun(outcome).signature).toBe('message-storm');
    expect([outcome.results.length, outcome.undecided]).toEqual([3, undefined]);
  });

  it('is no storm if it is one burst', { tags: 'search' }, async () => {
    expect(checkRun(await runAction('burst')).verdict).toBe('linearizable');
  });
});

it('a run that reaches its step limit keeps its history', async () => {
  const host = await agents().start('sim');
  const calls = [0, 1e6].map((afterMs) => ({ afterMs, kind: 'call', path: 'pid', node: 0 }));
  const outcome = await host.execute(scenarioWith(calls, { replicas: 2 }), { stepsMax: 1000 });
  expect(outcome).toMatchObject({
    isCutShort: true,
    history: [{ type: 'invoke' }, { type: 'ok' }],
  });
});

describe('an escape from the simulation', () => {
  const real = process;
  Object.defineProperty(globalThis, 'realProcess', { value: () => real, configurable: true });

  it.each([
    ['spawn', 'a child process (execSync)'],
    ['worker', 'the option stdin of a worker thread'],
    ['addon', 'the native addon bcrypt'],
    ['channel', 'a BroadcastChannel'],
    ['unlisted', 'v8.getHeapSnapshot'],
    ['unlistedModule', 'WASI of node:wasi'],
    ['unlistedProcess', 'process.setUncaughtExceptionCaptureCallback'],
    ['moveDir', "fs.rename on a node's `dir` itself"],
    ['freeze', 'Object.freeze on globalThis.Array.prototype'],
    ['fips', 'crypto.setFips'],
    ['engine', 'crypto.setEngine'],
    ['resourceTiming', 'the resource timing of `performance`'],
    ['compiledBinding', "process.binding('tcp_wrap').TCP"],
    ['globalConstant', 'runInThisContext of node:vm to declare'],
    ['globalVariable', 'runInThisContext of node:vm to declare'],
    ['realIo', 'real I/O (TCPWRAP)'],
  ])(
    'is refused by name after the action "%s", although the program catches the error',
    async (action, name) => {
      const error = await runAction(action).catch(String);
      expect(error).toContain(`n0 uses ${name}`);
      expect(error).toMatch(/Use --host live, or avoid the call in .*(agent|node-gyp-build)/);
    },
  );

  it('is also refused after the first case', async () => {
    const host = await agents().start('sim');
    const call = (path: string) =>
      host.execute(scenarioWith([{ kind: 'call', path, node: 0 }], { replicas: 2 }));
    await call('pid');
    await expect(call('realIo')).rejects.toThrow('n0 uses real I/O (TCPWRAP)');
  });

  it('never reaches a real server', async () => {
    let connections = 0;
    const server = createServer((socket) => (connections++, socket.destroy())).listen(
      0,
      '127.0.0.1',
    );
    onTestFinished(() => void server.close());
    await once(server, 'listening');
    const { port } = server.address() as AddressInfo;
    await expect(runAction(`dial/${port}`)).rejects.toThrow(
      `n0 uses a server outside the cluster at 127.0.0.1:${port}`,
    );
    expect(connections).toBe(0);
  });

  it('is refused for a host name that is not in the cluster', () => {
    const network = new SimulatedNetwork(
      { machines: [{ id: 0, name: 'n0' }] } as never,
      { size: 0 } as never,
      scenarioWith([]),
      false,
    );
    expect(network.resolveHost('n0')).toBe('10.0.0.1');
    expect(() => network.resolveHost('database')).toThrow(
      'uses the host database outside the cluster',
    );
  });

  it('never changes a real file', async () => {
    const folder = mkdtempSync(join(tmpdir(), 'linlab-simulated-'));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    writeFileSync(join(folder, 'file'), 'original');
    const { results } = await runAction(`writeOutside/${encodeURIComponent(join(folder, 'file'))}`);
    expect([results[0], readFileSync(join(folder, 'file'), 'utf8')]).toEqual([
      'changed',
      'original',
    ]);
    // The node leaves a callback behind, as an unknown asynchronous API would.
    const { escapes } = Object.assign(process, { escapes: [] as (() => void)[] });
    await runAction(`escape/${encodeURIComponent(join(folder, 'file'))}`);
    for (const escaped of escapes) escaped();
    expect([escapes.length, readFileSync(join(folder, 'file'), 'utf8')]).toEqual([2, 'original']);
  });

  it('leaves the first case without a verdict if state outlives a run', async () => {
    expect((await runAction('leak')).undecided).toMatch(
      /^two runs of this case differ: in one run, at [\d.]+ ms n0 sent ".*1"; in the other, .*2"/,
    );
  });
});

describe('a run', () => {
  const steps: Step[] = [
    [0, 'connect'],
    [50, 'roundTrip'],
    [500, 'log', 1],
  ];

  it('depends on the seed and on nothing else', async () => {
    const hashes: unknown[] = [];
    for (const seed of [1, 2, 1])
      hashes.push((await runAgents(steps, { seed, noise: { delayMsMax: 5 } })).traceHash);
    expect(hashes.map((hash) => hash === hashes[0])).toEqual([true, false, true]);
  });

  it(
    'is not slowed by work that yields often, and outlasts a node that polls',
    { tags: 'search' },
    async () => {
      const { results } = await runAgents([
        [0, 'immediates/2000'],
        [0, 'poll'],
      ]);
      expect(results).toEqual([expect.closeTo(10, -1), 'done']);
    },
  );

  it('records messages and logs in virtual time', async () => {
    const outcome = await runAgents(steps);
    expect(outcome.messages).toMatchObject([
      { from: 'r0', to: 'r1', type: 'ping', sentMs: expect.closeTo(55, -1) },
      { from: 'r1', to: 'r0', type: 'ping' },
    ]);
    expect(outcome.log).toEqual([
      { replica: 1, atMs: expect.closeTo(560, -1.5), text: 'hello from 7020' },
    ]);
  });
});
