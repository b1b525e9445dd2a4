// @module-tag own-process

import { expect, it, onTestFinished, vi } from 'vitest';
import type { Sandbox } from '../../../src/systems/maelstrom/process-pool.ts';
import { ProcessPool } from '../../../src/systems/maelstrom/process-pool.ts';
import { Watchdog } from '../../../src/platform/watchdog.ts';

async function poolWithCrashedNode(): Promise<{ pool: ProcessPool; sandbox: Sandbox }> {
  const pool = new ProcessPool({ file: 'cat', args: [] });
  onTestFinished(() => pool.stop());
  const sandbox = pool.take(1)[0] as Sandbox;
  await sandbox.program.kill();
  return { pool, sandbox };
}

it('the pool releases a node without error if the run aborts while that node is down', async () => {
  const { pool, sandbox } = await poolWithCrashedNode();
  await expect(pool.release([sandbox], false)).resolves.toBeUndefined();
});

it('registers the process group of a restarted node with the watchdog', async () => {
  const track = vi.spyOn(Watchdog.prototype, 'track');
  onTestFinished(() => track.mockRestore());
  const { sandbox } = await poolWithCrashedNode();
  sandbox.restart();
  expect(track).toHaveBeenLastCalledWith([sandbox.program.group]);
});
