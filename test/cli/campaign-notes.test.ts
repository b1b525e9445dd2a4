// Tests what a campaign says about its limits and its waits.

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, it, onTestFinished, vi } from 'vitest';
import { runCampaign } from '../../src/lab/campaign/campaign.ts';
import { describeStopReason } from '../../src/report/campaign/stop-reason.ts';
import type { CaseTask } from '../../src/runner/workers/case-worker.ts';
import { executeTask } from '../../src/runner/workers/case-worker.ts';
import { mapSystem, requestFor } from '../lab/campaign/map-system.ts';
import { createCliHarness } from './cli-harness.ts';

const cli = createCliHarness();
afterAll(cli.clear);

it('a pass names and keeps a case that has recovered from a stall', { tags: 'slow' }, async () => {
  cli.write(
    'slow.mts',
    `import { intercept, mapSystem } from ${JSON.stringify(join(import.meta.dirname, '../lab/campaign/map-system.ts'))};
    export const system = intercept(mapSystem(), async (scenario, execute, options) => {
      const outcome = await execute(scenario);
      const judgement = { signature: null, explanation: 'a stall is suspected' };
      if (scenario.provenance?.case === 1) options?.onEarlyResult?.({ outcome, judgement });
      return outcome;
    });`,
  );
  const flags = ['--cases', '3', '--seed', '1', '--workers', '1', '--allow-inconclusive'];
  const { code, stdout } = await cli.run('run', '--system', './slow.mts', ...flags, '--out', 'out');
  const file = join('out', 'unshrunk', 'seed-1-case-1.json');
  expect(stdout).toContain(`note: case 1 seemed to stall, but recovered in time: ${file}`);
  expect([code, existsSync(join(cli.folder, file))]).toEqual([0, true]);
});

it('a campaign without limits says that the default time has ended it', async () => {
  const request = requestFor(mapSystem(), { casesMax: null, secondsMax: 0, awaitsFaults: true });
  const { ended } = await runCampaign({ ...request, limits: { ...request.limits, faults: [] } });
  expect(ended && describeStopReason(ended, 0)).toContain('the default time limit');
});

it('a worker names the wait for its real servers until it ends', async () => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  onTestFinished(() => void vi.useRealTimers());
  const task = { system: './absent.mts', cwd: cli.folder, host: 'live', cases: [3] };
  const watch = { signal: new AbortController().signal, onWait: vi.fn(), onEarlyResult: vi.fn() };
  const result = executeTask(task as unknown as CaseTask, watch);
  vi.advanceTimersByTime(5000);
  await expect(result).rejects.toThrow('absent.mts');
  expect(watch.onWait.mock.calls).toEqual([
    [3, expect.stringContaining('to prepare the servers')],
    [3, null],
  ]);
});
