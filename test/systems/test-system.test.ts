// Tests `testSystem`, which runs a campaign inside a test.

import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { kvModel } from 'linlab/porcupine';
import { afterAll, expect, it } from 'vitest';
import { system as racy } from '../../examples/cache.ts';
import { system as correct } from '../../examples/mended-cache.ts';
import type { TestOptions } from '../../src/index.ts';
import {
  defineSystem,
  fc,
  fresh,
  InconclusiveError,
  runCampaign,
  testSystem,
  ViolationError,
} from '../../src/index.ts';

const directory = mkdtempSync(join(tmpdir(), 'linlab-test-system-'));
afterAll(() => rmSync(directory, { recursive: true }));

const rejection = (promise: Promise<void>): Promise<ViolationError> =>
  promise.then(
    () => Promise.reject(new Error('the campaign passed')),
    (error: ViolationError) => error,
  );

it(
  'rejects a violation with the shrunk failure, a replay file and a report',
  { tags: 'slow' },
  async () => {
    const error = await rejection(testSystem(racy, { seed: 1, out: join(directory, 'racy') }));
    expect(error).toBeInstanceOf(ViolationError);
    const [scenarioPath, reportPath] = [String(error.scenarioPath), String(error.reportPath)];
    expect(error.message).toMatch(
      /failed in case \d+ of seed 1: [\w-]+\n\n✗ violation: [^]*c\d invokes/,
    );
    expect(error.message).toContain(
      `Replay: await testSystem(system, { replay: ${JSON.stringify(scenarioPath)} })\nReport: ${reportPath}`,
    );
    expect(error.run?.history.length).toBeLessThanOrEqual(8);
    expect(readFileSync(reportPath, 'utf8')).toMatch(/id="finding-1"\s+open/);
    await expect(testSystem(racy, { replay: scenarioPath })).rejects.toThrow(
      'failed in the replay',
    );
    await testSystem(correct, { replay: scenarioPath });
  },
);

it('resolves for a correct system, and writes no file', async () => {
  await testSystem(correct, { seed: 1, cases: 30, out: join(directory, 'correct') });
  expect(existsSync(join(directory, 'correct'))).toBe(false);
});

it('reports the violation even if the files cannot be written', { tags: 'slow' }, async () => {
  writeFileSync(join(directory, 'file'), '');
  const error = await rejection(
    testSystem(racy, { seed: 1, out: join(directory, 'file', 'below') }),
  );
  expect([error.name, error.scenarioPath]).toEqual(['ViolationError', null]);
  expect(error.message).toContain('"format": "linlab/system-scenario@1"');
});

function mapSystem(options: object) {
  const key = fc.constant('x');
  return defineSystem({
    name: 'map',
    model: kvModel,
    operations: { get: { key }, put: { key, value: fresh() } },
    open: () => {
      const map = new Map<string, string>();
      return {
        get: (name: string) => map.get(name),
        put: (name: string, value: string) => void map.set(name, value),
      };
    },
    ...options,
  });
}

it('rejects an inconclusive campaign unless that is allowed', async () => {
  const system = mapSystem({ state: () => 0, sometimes: { impossible: () => false } });
  const error = await rejection(testSystem(system, { cases: 5 }));
  expect(error).toBeInstanceOf(InconclusiveError);
  expect(error.message).toContain('coverage points never reached: impossible');
  await testSystem(system, { cases: 5, allowInconclusive: true });
});

it('always rejects if a case has no verdict', async () => {
  const system = mapSystem({ state: () => Symbol('not data') });
  await expect(testSystem(system, { cases: 5, allowInconclusive: true })).rejects.toThrow(
    '5 of 5 cases have no verdict',
  );
});

it('rejects when it is aborted, because an interrupted campaign is not a pass', async () => {
  const signal = AbortSignal.abort(new Error('canceled'));
  await expect(testSystem(correct, { signal, allowInconclusive: true })).rejects.toThrow(
    'canceled',
  );
});

it.each<[object, string]>([
  [{ cases: 0 }, '`cases` must be a positive integer, but is 0'],
  [{ seed: Number.NaN }, '`seed` must be a non-negative integer'],
  [{ host: 'live' }, '`host` must be one of sim'],
  [{ strategies: ['fast'] }, '`strategies` must be a list from random-walk'],
  [{ faults: ['partition'] }, 'does not support the fault partition'],
])('rejects the option %j', async (options, message) => {
  await expect(testSystem(correct, options as TestOptions)).rejects.toThrow(message);
});

it('runCampaign needs only the system', { tags: 'slow' }, async () => {
  expect(await runCampaign({ system: correct })).toMatchObject({
    cases: 200,
    host: 'sim',
    findings: [],
  });
});
