// Tests that servers outlive their log, and that other commands still end with their output.

import type { ChildProcess } from 'node:child_process';
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, existsSync, openSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { describe, expect, it, onTestFinished } from 'vitest';
import { ownProgram } from '../../../src/runner/workers/own-program.ts';
import { missing } from '../../support/prerequisites.ts';
import { Deployment, PATIENT } from './deployment.ts';

/** Every write to this device fails with ENOSPC. */
const FULL_DISK = '/dev/full';

type Breakage = 'a closed pipe' | 'a full disk';

/** Starts kvpaxos so that every write to stdout or stderr fails. */
function startBroken(deployment: Deployment, breakage: Breakage, ...argv: string[]): ChildProcess {
  const { flags, file } = ownProgram('kvpaxos');
  const { directory, env } = deployment.cli;
  const output = breakage === 'a full disk' ? openSync(FULL_DISK, 'w') : 'pipe';
  const child = spawn(process.execPath, [...flags, file, ...argv], {
    cwd: directory,
    env: { ...process.env, ...env },
    stdio: ['ignore', output, output],
  });
  if (output !== 'pipe') closeSync(output);
  child.stdout?.destroy();
  child.stderr?.destroy();
  const ended = once(child, 'exit');
  onTestFinished(async () => {
    child.kill('SIGTERM');
    await ended;
  });
  return child;
}

async function exitCodeOf(child: ChildProcess): Promise<number | null> {
  await expect.poll(() => child.exitCode ?? child.signalCode, PATIENT).not.toBeNull();
  return child.exitCode;
}

const BREAKAGES: readonly Breakage[] = existsSync(FULL_DISK)
  ? ['a closed pipe', 'a full disk']
  : ['a closed pipe'];

describe.each(BREAKAGES)('with output to %s', (breakage) => {
  it('serve survives a hangup and a failover, and a one-shot command ends', async () => {
    const deployment = await Deployment.create(3);
    const replicas = deployment.ids.map((id) =>
      startBroken(deployment, breakage, 'serve', '--config', deployment.writeConfig(id)),
    );
    await deployment.untilRole(deployment.ids);
    await deployment.run('put', 'a', '1');
    for (const replica of replicas) replica.kill('SIGHUP');
    const leader = Number(/^(\d+) +leader/m.exec(await deployment.run('status'))?.[1]);
    replicas[leader]?.kill('SIGKILL');
    expect(await deployment.run('get', 'a', '--timeout', '60')).toBe('1\n');

    // A watch would never end if it ignored the error.
    const watch = startBroken(deployment, breakage, 'watch', '--json');
    expect(await exitCodeOf(watch)).toBe(breakage === 'a closed pipe' ? 0 : 255);

    for (const survivor of replicas.toSpliced(leader, 1)) {
      survivor.kill('SIGTERM');
      expect(await exitCodeOf(survivor)).toBe(0);
    }
  });

  // Both commands write their logs in the same way.
  const repetition = breakage === 'a full disk' ? { tags: 'search' } : {};

  it('dev restarts a replica that was killed', { ...repetition, tags: 'search' }, async () => {
    const deployment = await Deployment.create(3);
    for (const id of deployment.ids) deployment.writeConfig(id);
    const dev = startBroken(deployment, breakage, 'dev', '--dir', '.', '--log-level', 'info');
    await deployment.untilRole(deployment.ids);
    const lockOfReplica = (): string => readFileSync(join(deployment.dir(0), 'lock'), 'utf8');
    const lock = lockOfReplica();
    process.kill(Number.parseInt(lock, 10), 'SIGKILL');
    await expect.poll(lockOfReplica, PATIENT).not.toBe(lock);
    await deployment.untilRole(deployment.ids);
    dev.kill('SIGTERM');
    expect(await exitCodeOf(dev)).toBe(0);
  });
});

/** Node.js cannot open a terminal. This program closes one under a replica, and then stops it. */
const CLOSE_TERMINAL = `
import os, pty, signal, sys
pid, terminal = pty.fork()
if pid == 0:
    os.execv(sys.argv[1], sys.argv[1:])
output = b''
while b'serves clients' not in output:
    output += os.read(terminal, 4096)
os.close(terminal)
os.kill(pid, signal.SIGTERM)
print(os.waitstatus_to_exitcode(os.waitpid(pid, 0)[1]))
`;

it.skipIf(missing('python'))('serve exits cleanly after its terminal has closed', async () => {
  const deployment = await Deployment.create(3);
  const { flags, file } = ownProgram('kvpaxos');
  const serve = [process.execPath, ...flags, file, 'serve', '--config', deployment.writeConfig(0)];
  const { stdout } = await promisify(execFile)('python3', ['-c', CLOSE_TERMINAL, ...serve]);
  expect(stdout).toBe('0\n');
});
