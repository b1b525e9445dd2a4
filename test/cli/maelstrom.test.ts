// Tests the workers, the time limit and the injected clock of `linlab maelstrom`.

import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { runInNewContext } from 'node:vm';
import { afterAll, expect, it, onTestFinished, vi } from 'vitest';
import { Run } from '../../src/systems/maelstrom/run.ts';
import { createCliHarness } from './cli-harness.ts';
import { missing } from '../support/prerequisites.ts';

const cli = createCliHarness();
afterAll(cli.clear);

const NODE = fileURLToPath(new URL('../../examples/maelstrom-node.mjs', import.meta.url));

async function runCampaign(workers: number) {
  const out = `with-${String(workers)}`;
  const flags = ['-w', 'lin-kv', '--bin', NODE, '--nemesis', 'partition', '--cases', '12'];
  const workerFlags = ['--workers', String(workers), '--out', out];
  const { code, stdout, stderr } = await cli.run(
    'maelstrom',
    ...flags,
    '--seed',
    '3',
    ...workerFlags,
  );
  expect((stdout + stderr).includes('2 processes')).toBe(workers === 2);
  const { operations, verdicts, virtualSeconds } = JSON.parse(cli.read(`${out}/campaign.json`));
  return { code, operations, verdicts, virtualSeconds };
}

it.skipIf(missing('proc'))(
  'executes the same cases with two workers as with one',
  { tags: 'search' },
  async () => {
    const baseline = await runCampaign(1);
    expect(baseline).toMatchObject({ code: 0, verdicts: { linearizable: 12 } });
    expect(await runCampaign(2)).toEqual(baseline);
  },
);

it.skipIf(missing('proc'))(
  'runs a generated case after full tests that outlast the time limit',
  { tags: 'slow' },
  async () => {
    // Real time jumps past the limit at the end of each full test.
    const [now, { execute }] = [performance.now.bind(performance), Run.prototype];
    let skippedMs = 0;
    onTestFinished(() => void vi.restoreAllMocks());
    vi.spyOn(performance, 'now').mockImplementation(() => now() + skippedMs);
    vi.spyOn(Run.prototype, 'execute').mockImplementation(async function (this: Run) {
      const outcome = await execute.call(this);
      if (outcome.artifacts !== undefined) skippedMs += 100_000;
      return outcome;
    });
    const flags =
      '--node-count 1 --time-limit 30 --rate 1 --test-count 2 --cases 3 --seed 1 --out timed';
    await cli.run('maelstrom', '--bin', NODE, ...flags.split(' '));
    expect([skippedMs, JSON.parse(cli.read('timed/campaign.json')).cases]).toEqual([200_000, 3]);
  },
);

it('touches neither the environment nor files when Deno loads the clock', () => {
  // The context has no `process` and no `require`, so any access throws, as in Deno's sandbox.
  const source = readFileSync(
    new URL('../../src/systems/maelstrom/clock.cjs', import.meta.url),
    'utf8',
  );
  expect(() => runInNewContext(source, { Deno: {} })).not.toThrow();
  expect(() => runInNewContext(source, {})).toThrow('process is not defined');
});
