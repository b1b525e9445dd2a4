// Tests fault injection, history recording and cleanup for process systems.

import { spawn } from 'node:child_process';
import { existsSync } from 'node:fs';
import { connect, createServer } from 'node:net';
import { createInterface } from 'node:readline';
import { afterEach, describe, expect, it, onTestFinished } from 'vitest';
import type { RunningSystem } from '../../../src/lab/run/system.ts';
import type { Fault } from '../../../src/lab/faults/fault.ts';
import type { ProcessDefinition } from '../../../src/systems/server/definition.ts';
import { Refused } from '../../../src/systems/server/definition.ts';
import { processSystem } from '../../../src/systems/real/system.ts';
import { withFollowUps } from '../../../src/systems/server/rules/follow-up.ts';
import { command, during, get, executeAndCheck, put, scenario, STORE } from '../server/store.ts';

const runningSystems: RunningSystem[] = [];
afterEach(async () => {
  for (const running of runningSystems.splice(0)) await running.stop();
});

async function start(changes: Partial<ProcessDefinition> = {}): Promise<RunningSystem> {
  const running = await withFollowUps(processSystem({ ...STORE, ...changes }), {
    ...STORE,
    ...changes,
  }).start('live');
  runningSystems.push(running);
  return running;
}

/** This crash is scheduled after all operations, so it starts as soon as they have completed. */
const CRASH: Fault = { kind: 'crash', target: 0, atMs: 60_000, forMs: 10 };

const isOpen = (port: number): Promise<boolean> =>
  new Promise((resolve) => {
    const socket = connect(port, '127.0.0.1', () => resolve(true));
    socket.once('error', () => resolve(false)).once('connect', () => socket.destroy());
  });

describe('a process system', () => {
  it('passes a durable server after a crash and logs its output during the restart', async () => {
    const running = await start({ command: `printf 'up \\033[1magain\\033[0m\\n'; ${command()}` });
    const { outcome, judgement } = await executeAndCheck(running, scenario([[put('1')]], [CRASH]));
    const [period, ...others] = outcome.faultPeriods;
    expect([period?.replica, others]).toEqual([0, []]);
    const [first, line, ...rest] = outcome.log ?? [];
    expect(first).toEqual({ replica: 0, atMs: 0, text: 'up again' });
    expect([line?.replica, line?.text, rest]).toEqual([0, 'up again', []]);
    expect(line?.atMs).toBeGreaterThan(period?.fromMs ?? Infinity);
    expect(line?.atMs).toBeLessThan(period?.toMs ?? 0);
    expect(outcome.history.at(-1)).toMatchObject({ type: 'ok', output: '1' });
    expect(judgement.verdict).toBe('linearizable');
  });

  it('detects a lost acknowledged write in every run', async () => {
    const running = await start({ command: command('--hasty') });
    for (let run = 0; run < 2; run++) {
      const { judgement } = await executeAndCheck(running, scenario([[put('1')]], [CRASH]));
      expect(judgement).toMatchObject({ verdict: 'violation', anomaly: 'lost-write' });
    }
  });

  it('erases the data directory on a wipe fault', async () => {
    const running = await start();
    const wiped = scenario([[put('1')]], [{ ...CRASH, kind: 'wipe' }]);
    expect((await executeAndCheck(running, wiped)).judgement.verdict).toBe('violation');
  });

  it('assigns clients to nodes starting from the leader', async () => {
    const contactedNodes: number[] = [];
    const running = await start({
      nodes: 3,
      leader: () => 2,
      perform: ({ id }) => void contactedNodes.push(id),
    });
    await running.execute(scenario([[put('0')], [put('1')]]));
    expect(contactedNodes.slice(0, 2)).toEqual([2, 0]);
  });

  it('records a write to a paused server as indeterminate', async () => {
    const running = await start({ timeoutMs: 100 });
    // Poll, because a response can exceed the short timeout on a busy machine.
    await expect
      .poll(async () => (await executeAndCheck(running, scenario([[put('0')]]))).judgement.verdict)
      .toBe('linearizable');
    const pause: Fault = { kind: 'pause', target: 0, atMs: 0, forMs: 3 };
    const writeDuringPause = scenario([[during(1, 2, put('1'))]], [pause]);
    const { outcome, judgement } = await executeAndCheck(running, writeDuringPause);
    expect(outcome.history[1]).toMatchObject({ type: 'info' });
    expect(judgement.verdict).toBe('linearizable');
  });

  it('isolates the keys of each run from earlier runs', async () => {
    const running = await start();
    await running.execute(scenario([[put('1'), put('2', 'y')]]));
    const { outcome } = await executeAndCheck(running, scenario([[get(), get('y')]]));
    expect(outcome.history.filter(({ type }) => type === 'ok')).toMatchObject(
      Array.from({ length: 4 }, () => ({ output: null })),
    );
  });
});

describe('unknown outcomes', () => {
  it('records a write as failed if it throws Refused, and as indeterminate for other errors', async () => {
    const running = await start({
      perform: (_, { kind, value }) => {
        if (kind === 'get') return null;
        throw value === '1' ? new Refused('read-only today') : new Error('no idea');
      },
      strict: false,
      timeoutMs: 50,
    });
    const { outcome, judgement } = await executeAndCheck(running, scenario([[put('1'), put('2')]]));
    const completions = outcome.history.filter(({ type }) => type !== 'invoke');
    expect(completions.slice(0, 2)).toMatchObject([{ type: 'fail' }, { type: 'info' }]);
    expect(judgement).toMatchObject({ verdict: 'unknown' });
    expect(judgement.explanation).toContain('read-only today');
  });

  it('reports a crash when a node exits without a fault, and restarts it for the next run', async () => {
    const program = `require('http').createServer(() => {
      console.log('out of luck');
      process.exit(4);
    }).listen(process.argv[1], '127.0.0.1')`;
    const running = await start({
      command: ({ port }) => [process.execPath, '-e', program, String(port)],
    });
    for (let run = 0; run < 2; run++) {
      const { judgement } = await executeAndCheck(running, scenario([[put('1')]]));
      expect(judgement.anomaly).toBe('crash');
      expect(judgement.explanation).toMatch(/n0 exited with exit code 4.*out of luck/s);
    }
  });
});

describe('server startup failures', () => {
  it.each([
    ['echo no such table; exit 3', /exited with exit code 3.*command: echo.*no such table/s],
    ['sleep 60', /nothing accepts connections at 127\.0\.0\.1:\d+.*command: sleep 60.*manually/s],
  ])('reports the cause and the command line for: %s', async (line, message) => {
    await expect(start({ command: line, readyWithinMs: 300 })).rejects.toThrow(message);
  });

  it('times out when `ready` never returns', async () => {
    const server = createServer((socket) => socket.destroy());
    onTestFinished(() => void server.close());
    const starting = start({
      command({ port, host }) {
        server.listen(port, host);
        return 'sleep 60';
      },
      ready: () => new Promise(() => undefined),
      readyWithinMs: 300,
    });
    await expect(starting).rejects.toThrow('`ready` did not return');
  });

  it('reports ENOENT if the executable does not exist', async () => {
    await expect(start({ command: () => ['no-such-program'] })).rejects.toThrow('ENOENT');
  });
});

describe('cleanup', () => {
  it('leaves no process, port or directory behind when linlab is killed with SIGKILL', async () => {
    const linlab = spawn(
      process.execPath,
      ['--import', 'tsx', '-C', '@linlab/source', `${import.meta.dirname}/fixtures/killed-lab.ts`],
      { stdio: ['ignore', 'pipe', 'inherit'] },
    );
    const [line] = await new Promise<string[]>((resolve) => {
      createInterface(linlab.stdout).once('line', (text) => resolve([text]));
    });
    const { port, paths } = JSON.parse(line ?? '') as { port: number; paths: string[] };
    const resourcesExist = async () => [
      await isOpen(port),
      ...paths.map((path) => existsSync(path)),
    ];
    expect(new Set(await resourcesExist())).toStrictEqual(new Set([true]));
    linlab.kill('SIGKILL');
    await expect.poll(async () => new Set(await resourcesExist())).toStrictEqual(new Set([false]));
  });
});
