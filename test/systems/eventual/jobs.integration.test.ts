import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { system as cache } from '../../../examples/cache.ts';
import { system } from '../../../examples/jobs.ts';
import type { ViolationError } from '../../../src/index.ts';
import { testSystem } from '../../../src/index.ts';
import { executeOnce } from '../../../src/lab/replay/execute.ts';
import { scenarioWith } from '../simulated/systems.ts';

test.each(['sim', 'live'] as const)(
  'a worker without a port restarts after a crash on %s',
  async (host) => {
    const scenario = scenarioWith([{ kind: 'read', afterMs: 200 }], {
      replicas: 2,
      faults: [{ kind: 'crash', target: 1, atMs: 0, forMs: 50 }],
    });
    const { judgement, faultPeriods, history } = await executeOnce(system, host, scenario);
    expect(faultPeriods).toMatchObject([{ replica: 1 }]);
    expect(judgement.verdict, judgement.explanation).toBe('holds');
    expect(history.at(-1)?.output).toContain('80000.');
  },
);

test(
  'a saved failure keeps the guarantees that testSystem requested',
  { tags: 'search' },
  async () => {
    const out = mkdtempSync(join(tmpdir(), 'linlab-jobs-'));
    onTestFinished(() => rmSync(out, { recursive: true }));
    const { guarantees: _, ...plain } = system;
    const options = { seed: 1, out, shrink: false, guarantees: ['exactly-once'] } as const;
    const error = (await testSystem(plain, options).catch(
      (thrown: unknown) => thrown,
    )) as ViolationError;
    expect(error.run?.scenario.guarantees).toEqual(['exactly-once']);
    await expect(testSystem(plain, { replay: String(error.scenarioPath) })).rejects.toThrow(
      /Item "\d+\." was (lost|duplicated)/,
    );
  },
);

test('testSystem rejects a delivery guarantee for an in-process object', async () => {
  await expect(testSystem(cache, { guarantees: ['at-least-once'] })).rejects.toThrow(
    /`node` or `command`/,
  );
});
