// The smoke tests that the installed package must pass on every platform. They run on Linux, with a
// command that starts another platform's runtime.

import { cpSync, mkdirSync, readdirSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, expect, it, onTestFinished } from 'vitest';
import { claimPorts } from '../../src/platform/ports.ts';
import { listProc, readProc } from '../../src/platform/proc.ts';
import { Project } from '../support/project.ts';
import { tarballs } from '../support/tarballs.ts';

const FIXTURES = join(import.meta.dirname, 'fixtures/portable');
export const BIN = 'node_modules/linlab/dist/cli';
const APPLIED = { faultsBegun: 1, failures: [] };

const installWithNpm = async (project: Project): Promise<void> =>
  project.install((await tarballs()).linlab);

/** A project whose path has spaces and non-ASCII letters. Create it outside of a test. */
export class PlatformProject extends Project {
  readonly #runtime: string;

  /** `runtime` is the shell command that takes the place of `node`. */
  constructor(runtime: string, install = installWithNpm) {
    super('module', process.execPath, 'linlab café 日本 (1)');
    this.#runtime = runtime;
    beforeAll(async () => {
      await install(this);
      for (const folder of ['.', 'another/path'])
        cpSync(FIXTURES, this.path(folder), { recursive: true });
      // As on macOS, the temporary directory is behind a symbolic link.
      mkdirSync(this.path('private'));
      symlinkSync('private', this.path('tmp'));
    });
  }

  command(args: string): string {
    return `env -u NODE_OPTIONS TMPDIR="$PWD/tmp" ${this.#runtime} ${args}`;
  }

  async #resultOf(command: string): Promise<unknown> {
    return JSON.parse(/^result: (.*)/m.exec(await this.run(command))?.[1] ?? '');
  }

  smoke(part: string): Promise<unknown> {
    return this.#resultOf(this.command(`smoke.mjs ${part}`));
  }

  smokeOnLinux(part: string): Promise<unknown> {
    return this.#resultOf(`cd another/path && node smoke.mjs ${part}`);
  }

  /** Lists the servers and the temporary directories of this project's campaigns. */
  leftovers(): string[] {
    const commands = listProc('')
      .filter((pid) => readProc(`${pid}/environ`).includes(this.path('tmp')))
      .map((pid) => readProc(`${pid}/cmdline`));
    return [
      ...commands.flatMap((line) => /server\.cjs|parent\.cjs|maelstrom-node/.exec(line) ?? []),
      ...readdirSync(this.path('tmp')).filter((name) => name.startsWith('linlab-')),
    ];
  }
}

async function expectNoLeftovers(project: PlatformProject): Promise<void> {
  await expect.poll(() => project.leftovers()).toEqual([]);
}

/** `leftOut` lists the faults of real processes that the platform lacks, of those that smoke.mjs tries. */
export function testRealProcesses(project: PlatformProject, leftOut: readonly string[]): void {
  it('real processes get the available faults, and the others are refused by name', async () => {
    expect(await project.smoke('live')).toEqual({
      leftOut,
      crash: APPLIED,
      wipe: APPLIED,
      pause: leftOut.includes('pause') ? expect.stringContaining('pause needs SIGSTOP') : APPLIED,
      drop: leftOut.includes('partition') ? expect.stringContaining('drop needs Linux') : APPLIED,
    });
    await expectNoLeftovers(project);
  });

  it('no server or directory remains after linlab is killed', async () => {
    project.start(project.command('smoke.mjs killed'));
    await expect.poll(() => project.leftovers(), { timeout: 120_000 }).toContain('server.cjs');
    project.write('kill', '');
    await expectNoLeftovers(project);
  });
}

export function testNodeOnlyFeatures(project: PlatformProject): void {
  it('a Maelstrom campaign passes and leaves no process behind', async () => {
    const flags = '-w lin-kv --node-count 2 --cases 1 --seed 1 --allow-inconclusive';
    const bin = 'node_modules/linlab/examples/maelstrom-node.mjs';
    const output = await project.run(
      project.command(`${BIN}/linlab.js maelstrom --bin ${bin} ${flags}`),
    );
    expect(output).toMatch(/: 1 \w+, 0 violations, 0 unknown/);
    await expectNoLeftovers(project);
  });

  it('an object campaign and a race test find the same bug as on Linux', async () => {
    const result = await project.smoke('object');
    expect(result).toMatchObject({ race: 'RaceError' });
    expect(result).toEqual(await project.smokeOnLinux('object'));
  });

  it('a simulated cluster has the same faults and trace hashes as in another path on Linux', async () => {
    const [result, onLinux] = await Promise.all([
      project.smoke('simulated'),
      project.smokeOnLinux('simulated'),
    ]);
    expect(result).toMatchObject({
      faults: expect.arrayContaining(['partition', 'pause', 'power-loss']),
      hashes: expect.arrayContaining([expect.stringMatching(/^[\da-f]+$/)]),
      crash: expect.stringMatching(/planted in .*handle \(server\.cjs:\d+\)/),
    });
    expect(result).toEqual(onLinux);
  });

  it('kvpaxos locks its directory and keeps a value across a restart', async () => {
    const claimed = await claimPorts(2);
    onTestFinished(() => claimed.release());
    expect(await project.smoke(`store ${claimed.ports.join(' ')}`)).toEqual([null, 'first']);
  });
}
