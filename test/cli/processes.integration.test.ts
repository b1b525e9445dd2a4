// Tests the CLIs as real processes: signals, output streams and shell completion.

import type { ChildProcess } from 'node:child_process';
import { spawn } from 'node:child_process';
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { parseCampaign } from '../../src/schemas/output.ts';
import type { CliResult } from './cli-harness.ts';
import { linlabArgv, linlabFromSources } from './child-processes.ts';
import { startProgram } from './store/cli-harness.ts';
import { missing } from '../support/prerequisites.ts';

const MUTANT = join(import.meta.dirname, 'fixtures/short-mutant.ts');
const folder = mkdtempSync(join(tmpdir(), 'linlab-process-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

/** Spawns Node directly, so that no wrapper process intercepts signals. */
function start(nodeArgs: readonly string[]): ChildProcess {
  return spawn(process.execPath, nodeArgs, { cwd: folder, env: { ...process.env, CI: '1' } });
}

async function waitForExit(child: ChildProcess): Promise<CliResult> {
  let [stdout, stderr] = ['', ''];
  child.stdout?.on('data', (chunk: Buffer) => (stdout += chunk.toString()));
  child.stderr?.on('data', (chunk: Buffer) => (stderr += chunk.toString()));
  const code = await new Promise<number>((done) =>
    child.on('close', (exitCode) => done(exitCode ?? -1)),
  );
  return { code, stdout, stderr };
}

const linlab = (...argv: string[]): Promise<CliResult> => waitForExit(start(linlabArgv(...argv)));

const ESCAPE = '\u001b';

describe.skipIf(missing('bash'))('the linlab process', () => {
  it('prints results only to stdout, without colors when output is piped', async () => {
    const argv = ['--host', 'sim', '--cases', '3', '--seed', '1', '--out', 'plain'];
    const { code, stdout, stderr } = await linlab('run', ...argv);
    expect(code).toBe(0);
    expect(stdout + stderr).not.toContain(ESCAPE);
    expect(stdout).toContain('✓ kvpaxos on sim: 3 linearizable');
    expect(stderr).toBe('kvpaxos on sim, seed 1\n');
  });

  it('replays a scenario under an 8 GB virtual memory limit', async () => {
    const ulimitArgs = ['-c', 'ulimit -v 8000000 && exec "$0" "$@"', process.execPath];
    const scenario = join(import.meta.dirname, '../../scenarios/mutants/local-reads.json');
    const argv = linlabArgv('replay', scenario, '--host', 'sim');
    const { code, stderr } = await waitForExit(
      spawn('bash', [...ulimitArgs, ...argv], { cwd: folder }),
    );
    expect(stderr).toBe('');
    expect(code).toBe(1);
  });

  it('saves its findings and exits with code 130 on the first Ctrl-C', async () => {
    const argv = [
      '--host',
      'sim',
      '--system',
      MUTANT,
      '--seed',
      '3',
      '--time',
      '300',
      '--no-shrink',
    ];
    const child = start(linlabArgv('run', ...argv, '--out', 'stopped', '--json'));
    const exit = waitForExit(child);
    const findings = join(folder, 'stopped/findings');
    const pollTimer = setInterval(() => {
      if (existsSync(findings) && readdirSync(findings).length > 0) {
        clearInterval(pollTimer);
        child.kill('SIGINT');
      }
    }, 20);
    const { code, stdout } = await exit;
    clearInterval(pollTimer);
    expect(code).toBe(130);
    const output = parseCampaign(stdout, 'stdout');
    expect(output.findings.length).toBeGreaterThan(0);
    const summary = join(folder, 'stopped/campaign.json');
    expect(parseCampaign(readFileSync(summary, 'utf8'), summary)).toEqual(output);
  });

  it('exits immediately on the second Ctrl-C while a case hangs', async () => {
    const system = join(import.meta.dirname, 'fixtures/never-ends.ts');
    const argv = ['--host', 'sim', '--system', system, '--seed', '1', '--out', 'twice'];
    const child = start(linlabArgv('run', ...argv));
    const exit = waitForExit(child);
    const notices: string[] = [];
    child.stderr?.on('data', (chunk: Buffer) => {
      const text = chunk.toString();
      if (text.includes('seed 1')) setTimeout(() => child.kill('SIGINT'), 1000);
      if (text.includes('press Ctrl-C again')) {
        notices.push(text);
        setTimeout(() => child.kill('SIGINT'), 1000);
      }
    });
    expect((await exit).code).toBe(130);
    expect(notices).toHaveLength(1);
  });

  it('exits with code 254 for an unknown command', async () => {
    expect((await linlab('rnu')).code).toBe(254);
  });

  it('runs directly from the TypeScript sources', { tags: 'search' }, async () => {
    const argv = ['run', '--host', 'sim', '--seed', '2', '--cases', '2', '--out', 'sources'];
    const { code, stdout } = await waitForExit(start(linlabFromSources(...argv)));
    expect(code).toBe(0);
    expect(stdout).toContain('2 linearizable');
  });

  it.each(['bash', 'zsh', 'fish'])('prints a completion script for %s', async (shell) => {
    const { code, stdout } = await linlab('completion', shell);
    expect(code).toBe(0);
    expect(stdout).toContain('linlab');
  });

  it('completes command names and system names', async () => {
    expect((await linlab('complete', '--', 're')).stdout).toMatch(/replay\t[\s\S]*report\t/);
    const systems = await linlab('complete', '--', 'run', '--system', 'kvpaxos:l');
    expect(systems.stdout).toContain('kvpaxos:local-reads');
  });
});

describe('the kvpaxos process', () => {
  it('--help describes the program and its exit codes', async () => {
    const { code, stdout } = await waitForExit(startProgram(folder, ['--help']));
    expect(code).toBe(0);
    expect(stdout).toContain('Multi-Paxos');
    expect(stdout).toMatch(/2 +outcome unknown/);
  });
});
