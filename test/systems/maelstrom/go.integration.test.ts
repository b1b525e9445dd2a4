// Tests a compiled Go node, which gets virtual time without any change.

// @module-tag sampled

import { execFileSync, spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { linlabArgv } from '../../cli/child-processes.ts';
import { createCliHarness } from '../../cli/cli-harness.ts';
import { missing } from '../../support/prerequisites.ts';
import { NODES_DIRECTORY, casesOf, fixtureSystem } from './nodes.ts';
import { runs, sampleOf } from '../../support/runs.ts';

describe.skipIf(missing('go', 'proc') || process.arch !== 'x64')('a Go node', () => {
  const cli = createCliHarness();
  const bin = join(cli.folder, 'gossip');
  beforeAll(() => {
    execFileSync('go', ['build', '-o', bin, 'gossip.go'], { cwd: NODES_DIRECTORY });
  }, 180_000);
  afterAll(cli.clear);

  const test = (flags: string) =>
    cli.run('maelstrom', '--bin', bin, '--seed', '1', '--out', 'out', ...flags.split(' '));

  it('sleeps in virtual time, and reads a clock that agrees with it', async () => {
    const system = fixtureSystem('', { bin, workload: 'echo', nodes: 1 });
    const running = await system.start('sim');
    onTestFinished(() => running.stop());
    const { history, traceHash } = await running.execute((await casesOf(system))(1));
    const responses = history.filter(({ type }) => type !== 'invoke');
    expect(new Set(responses.map(({ output }) => output))).toEqual(new Set(['3s']));
    expect(traceHash).not.toBeNull();
  });

  it.each(
    sampleOf([
      '-w broadcast --nemesis partition,pause --cases 4',
      '-w unique-ids --nemesis kill --rate 200 --concurrency 4n --cases 3',
      // One missed wakeup of a thread would leave a request without a response.
      `-w unique-ids --rate ${runs(1000)} --availability total --cases 1`,
    ]),
  )('passes with %s', async (flags) => {
    const { code, stdout } = await test(flags);
    expect(code, stdout).toBe(0);
  });

  it.skipIf(missing('pid-namespaces'))('passes if its thread IDs cross a power of ten', () => {
    // The wrapper chooses the next IDs of the PID namespace that `unshare` creates.
    const wrapper = join(cli.folder, 'wrapper.sh');
    const script = `#!/bin/sh\necho 9998 > /proc/sys/kernel/ns_last_pid && exec '${bin}'\n`;
    writeFileSync(wrapper, script, { mode: 0o755 });
    const { status, stdout, stderr } = spawnSync(
      'unshare',
      [
        ...['-Urpf', '--mount-proc', process.execPath, ...linlabArgv('maelstrom')],
        ...'--bin ./wrapper.sh -w unique-ids --node-count 1 --cases 1 --seed 1'.split(' '),
      ],
      { cwd: cli.folder, encoding: 'utf8' },
    );
    expect(status, stdout + stderr).toBe(0);
  });

  it('passes in real time, and prints its log on request', { tags: 'search' }, async () => {
    const { code, stdout, stderr } = await test(
      '-w broadcast --real-time --time-limit 1 --log-stderr',
    );
    expect(code, stdout).toBe(0);
    expect(stderr).toMatch(/^n\d: .*storing a value$/m);
  });

  it(
    'has its failure announced first, and then shrunk to one operation',
    { tags: 'search' },
    async () => {
      const { code, stdout, stderr } = await test('-w broadcast --node-count 2 --cases 1 -- deaf');
      expect(stderr).toMatch(/case 0 failed: Value \d+ was acknowledged[^]*found lost-value/);
      expect(stdout).toMatch(/^✗ violation: .* \(1 operation[;,]/m);
      expect(code).toBe(1);
    },
  );

  it('has the first line of its panic shown', async () => {
    const { stdout } = await test('-w broadcast --cases 1 -- panics');
    expect(stdout).toMatch(/exit code 2; panic: assignment to entry in nil map/);
  });

  it('is named with its log if it spins', { tags: 'search' }, async () => {
    const { code, stdout } = await test('-w broadcast --node-count 1 --cases 1 -- spins');
    expect(stdout).toMatch(/n0 has been busy for 10 s[^]*storing a value/);
    expect(code).toBe(2);
  });
});
