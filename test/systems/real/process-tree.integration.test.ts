// Signals reach every descendant of a node's command, and no other process.

import { spawn } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { describeLog } from '../../../src/systems/maelstrom/node-log.ts';
import { createPipeSource } from '../../../src/systems/maelstrom/output-pipe.ts';
import { Program as MaelstromProgram } from '../../../src/systems/maelstrom/program.ts';
import { Watchdog } from '../../../src/platform/watchdog.ts';
import { readProc } from '../../../src/platform/proc.ts';
import { Program } from '../../../src/systems/real/program.ts';
import { missing } from '../../support/prerequisites.ts';

/** A command that prints its pid, then closes its output streams and clears its environment. */
const SERVER = `sh -c 'echo $$; exec env -i sleep 300 >&- 2>&-'`;
const DAEMON = `setsid --fork ${SERVER}`;
/** A command that prints the ID of its new shared memory segment. */
const WITH_SEGMENT = `python3 -uc 'import ctypes, time; print(ctypes.CDLL(None).shmget(0, 64, 0o600)); time.sleep(300)'`;

const hasSegment = (id: number): boolean =>
  readProc('sysvipc/shm')
    .split('\n')
    .some((row) => Number(row.trim().split(/ +/)[1]) === id);

/** Starts a command and returns the first number that it prints. */
async function start(command: string): Promise<[Program, number]> {
  const program = new Program({
    command: () => command,
    commandPrefix: [],
    cwd: undefined,
    environment: () => ({}),
    onChange: () => undefined,
  });
  onTestFinished(() => program.dispose());
  program.start();
  await expect.poll(() => program.output).toMatch(/^\d+\n/);
  return [program, parseInt(program.output, 10)];
}

function stateOf(pid: number | undefined): string {
  const state = /^State:\s(\w)/m.exec(readProc(`${String(pid)}/status`))?.[1] ?? 'X';
  return { T: 'stopped', X: 'exited', Z: 'exited' }[state] ?? 'running';
}

describe.skipIf(missing('proc', 'util-linux'))('a process tree', () => {
  it.each([
    ['wrapped in `timeout`', `timeout 300 ${SERVER}; sleep 300`],
    ['in a new session with reset limits', `setsid prlimit --locks=unlimited ${SERVER}; sleep 300`],
    ['that runs as a daemon', `${DAEMON}; sleep 300`],
  ])(
    'pauses, resumes and kills a server %s without affecting other processes',
    async (_, command) => {
      const [program, pid] = await start(command);
      const [, otherNode] = await start(command);
      const bystander = spawn('sleep', ['300']);
      onTestFinished(() => void bystander.kill('SIGKILL'));
      const states = () => [pid, otherNode, bystander.pid].map(stateOf);
      await program.pause();
      await expect.poll(states).toEqual(['stopped', 'running', 'running']);
      program.resume();
      expect(states()).toEqual(['running', 'running', 'running']);
      await program.kill();
      expect(states()).toEqual(['exited', 'running', 'running']);
    },
  );

  it('pauses and kills a Maelstrom node wrapped in `timeout`', async () => {
    const folder = mkdtempSync(join(tmpdir(), 'linlab-tree-'));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    const command = { file: 'sh', args: ['-c', `timeout 60 ${SERVER} >&2; true`] };
    const program = new MaelstromProgram(
      command,
      join(folder, 'node'),
      1,
      createPipeSource(folder)(),
      () => undefined,
    );
    const pid = () => Number(/\d+$/.exec(describeLog(program.logPath))?.[0]);
    try {
      await expect.poll(pid).toBeGreaterThan(0);
      await program.pause();
      await expect.poll(() => stateOf(pid())).toBe('stopped');
    } finally {
      await program.kill();
    }
    expect(stateOf(pid())).toBe('exited');
  });

  it('kills remaining descendants when the command exits', async () => {
    const [, pid] = await start(`${DAEMON} | head -1`);
    await expect.poll(() => stateOf(pid)).toBe('exited');
  });

  it('the watchdog kills the tracked process tree and no other', async () => {
    const [{ tag }, pid] = await start(`${DAEMON}; sleep 300`);
    const [, other] = await start(`${DAEMON}; sleep 300`);
    const watchdog = new Watchdog();
    watchdog.track([], [tag]);
    await watchdog.finish();
    await expect.poll(() => [pid, other].map(stateOf)).toEqual(['exited', 'running']);
  });

  it.skipIf(missing('python'))(
    'disposing of a program removes its shared memory but not that of another program',
    async () => {
      const [[program, own], [, other]] = await Promise.all([
        start(WITH_SEGMENT),
        start(WITH_SEGMENT),
      ]);
      await program.dispose();
      expect([own, other].map(hasSegment)).toEqual([false, true]);
    },
  );

  it.skipIf(missing('python')).each(['running', 'crashed'])(
    'the watchdog removes the shared memory of a %s program, but not that of another program',
    async (state) => {
      const watchdog = new Watchdog();
      const command = `exec ${WITH_SEGMENT}`;
      const [[program, own], [, other]] = await Promise.all([start(command), start(command)]);
      watchdog.track([program.group].filter((group) => group !== null));
      if (state === 'crashed') await program.kill().then(() => watchdog.track([]));
      await watchdog.finish();
      await expect.poll(() => [own, other].map(hasSegment)).toEqual([false, true]);
    },
  );
});
