// Tests infrastructure failures on the `zeromq` host. The current case must fail with the cause,
// the next case must run, and no process may outlive the host.

// @module-tag own-process

import { spawn } from 'node:child_process';
import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { Push } from 'zeromq';
import { simulate } from '../../../../src/kvpaxos/testing/sim/simulate.ts';
import type { LockstepHost, LockstepOptions } from '../../../../src/kvpaxos/testing/zeromq/host.ts';
import { startLockstep } from '../../../../src/kvpaxos/testing/zeromq/host.ts';
import { CORRECT_CODE } from '../../../../src/kvpaxos/testing/protocol-rules.ts';
import { CORRECT_STORE } from '../../../../src/kvpaxos/testing/registry.ts';
import { mixedClients, scenario } from '../../contract/scenarios.ts';
import { system as frameDroppingWorker } from './fixtures/frame-dropping-worker.ts';

const SOURCE = { module: CORRECT_STORE.module ?? '', name: CORRECT_STORE.name };
const SHORT_SCENARIO = scenario({ clients: mixedClients(2, 3) });
const LONG_SCENARIO = scenario({ clients: mixedClients(4, 60) });

let host: LockstepHost | null = null;
afterEach(async () => {
  await host?.stop();
  host = null;
});

async function startHost(options: LockstepOptions = {}): Promise<LockstepHost> {
  host = await startLockstep(SOURCE, CORRECT_CODE, options);
  return host;
}

async function expectMatchesSimulator(lockstep: LockstepHost): Promise<void> {
  const outcome = await lockstep.execute(SHORT_SCENARIO);
  expect(outcome.traceHash).toBe(simulate(SHORT_SCENARIO, CORRECT_CODE).traceHash);
}

function isAlive(pid: number): boolean {
  try {
    process.kill(pid, 0);
    return true;
  } catch {
    return false;
  }
}

describe('worker failures', () => {
  it.each([0, 1, 3])(
    'killing worker %i fails the current case, and the next case runs normally',
    async (index) => {
      const lockstep = await startHost();
      await expectMatchesSimulator(lockstep);
      const running = lockstep.execute(LONG_SCENARIO);
      const failure = expect(running).rejects.toMatchObject({ code: 'process-died' });
      await nextTurn();
      const victim = lockstep.processes()[index];
      expect(victim?.serving).toBe(true);
      process.kill(victim?.pid ?? 0, 'SIGKILL');
      await failure;
      await expectMatchesSimulator(lockstep);
      expect(lockstep.processes().map(({ pid }) => pid)).not.toContain(victim?.pid);
    },
  );

  it('Ctrl-C while the workers start does not fail the current case', async () => {
    const lockstep = await startHost();
    const running = expectMatchesSimulator(lockstep);
    await nextTurn();
    expect(lockstep.processes()).toHaveLength(4);
    for (const { pid } of lockstep.processes()) process.kill(pid, 'SIGINT');
    await running;
  });

  it('a paused worker makes the current case time out, and the next case runs normally', async () => {
    const lockstep = await startHost({ ackTimeoutMs: 2000 });
    await expectMatchesSimulator(lockstep);
    const running = lockstep.execute(LONG_SCENARIO);
    const failure = expect(running).rejects.toMatchObject({ code: 'timeout' });
    await nextTurn();
    const activePids = lockstep.processes().flatMap(({ pid, serving }) => (serving ? [pid] : []));
    process.kill(activePids[0] ?? 0, 'SIGSTOP');
    await failure;
    await expectMatchesSimulator(lockstep);
    // All active workers must be replaced, because the worker that timed out may only have been
    // waiting for the paused one.
    await vi.waitFor(() => expect(activePids.filter(isAlive)).toEqual([]), 5000);
  });

  it('a lost frame makes the current case time out, and the next case runs normally', async () => {
    const source = { module: frameDroppingWorker.module ?? '', name: frameDroppingWorker.name };
    host = await startLockstep(source, frameDroppingWorker.code, { ackTimeoutMs: 2000 });
    await expect(host.execute(SHORT_SCENARIO)).rejects.toMatchObject({
      code: 'timeout',
      message: expect.stringMatching(/a frame for \w+ never arrived/) as string,
    });
    await expectMatchesSimulator(host);
  });
});

describe('zeromq host startup errors', () => {
  it('reports a control port that is already in use', async () => {
    const server = createServer().listen(0, '127.0.0.1');
    await new Promise((resolve) => server.once('listening', resolve));
    const address = server.address();
    const controlPort = typeof address === 'object' && address !== null ? address.port : 0;
    await expect(startHost({ controlPort })).rejects.toMatchObject({ code: 'port' });
    server.close();
  });

  it('reports a system module that does not exist', async () => {
    const source = { module: '/nowhere/system.ts', name: 'nothing' };
    const starting = startLockstep(source, CORRECT_CODE);
    await expect(starting).rejects.toMatchObject({ code: 'bundle' });
  });

  it('reports a module that does not export the requested system', async () => {
    host = await startLockstep({ ...SOURCE, name: 'kvpaxos:unheard-of' }, CORRECT_CODE);
    const running = host.execute(SHORT_SCENARIO);
    await expect(running).rejects.toMatchObject({
      code: 'process-died',
      message: expect.stringContaining('no system named kvpaxos:unheard-of') as string,
    });
  });
});

it('a worker counts undecodable frames and keeps running', async () => {
  const lockstep = await startHost();
  await expectMatchesSimulator(lockstep);
  const rawSocket = new Push({ linger: 0 });
  const [target] = lockstep.processes();
  rawSocket.connect(target?.endpoint ?? '');
  await rawSocket.send(Buffer.from('no frame at all'));
  await rawSocket.send(Buffer.alloc(0));
  await vi.waitFor(async () => {
    await expectMatchesSimulator(lockstep);
    expect(lockstep.processes()[0]?.undecodable).toBe(2);
  }, 60_000);
  rawSocket.close();
});

it('the host starts no spare workers for runs without crashes', async () => {
  const lockstep = await startHost();
  await expectMatchesSimulator(lockstep);
  await expectMatchesSimulator(lockstep);
  expect(lockstep.processes()).toHaveLength(4);
});

describe('zeromq host cleanup', () => {
  it('stop() terminates all workers and removes the temporary files', async () => {
    const directory = mkdtempSync(join(tmpdir(), 'linlab-test-'));
    vi.stubEnv('TMPDIR', directory);
    const lockstep = await startHost();
    vi.unstubAllEnvs();
    await expectMatchesSimulator(lockstep);
    expect(readdirSync(directory)).toHaveLength(1);
    const pids = lockstep.processes().map(({ pid }) => pid);
    expect(pids.length).toBeGreaterThanOrEqual(4);
    await lockstep.stop();
    await lockstep.stop();
    expect(pids.filter(isAlive)).toEqual([]);
    expect(readdirSync(directory)).toEqual([]);
    rmSync(directory, { recursive: true });
  });

  it(
    'workers exit and temporary files are removed when the host process is killed',
    { tags: 'search' },
    async () => {
      const script = fileURLToPath(new URL('fixtures/orphan.ts', import.meta.url));
      const directory = mkdtempSync(join(tmpdir(), 'linlab-test-'));
      const parent = spawn(
        process.execPath,
        ['--conditions=@linlab/source', '--import', 'tsx', script],
        { stdio: ['ignore', 'pipe', 'inherit'], env: { ...process.env, TMPDIR: directory } },
      );
      const line = await new Promise<string>((resolve) => {
        parent.stdout.once('data', (chunk: Buffer) => resolve(chunk.toString()));
      });
      const pids = JSON.parse(line) as number[];
      expect(pids.filter(isAlive)).toEqual(pids);
      parent.kill('SIGKILL');
      await vi.waitFor(() => expect(pids.filter(isAlive)).toEqual([]), 5000);
      expect(readdirSync(directory).filter((name) => name.startsWith('linlab'))).toEqual([]);
      rmSync(directory, { recursive: true });
    },
  );
});
