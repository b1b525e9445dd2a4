// Tests `run`, `replay`, `shrink` and `report` on user-defined systems.

import { resolve } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { createCliHarness, parseJsonOutput } from './cli-harness.ts';

const cli = createCliHarness();
afterAll(cli.clear);

const JOBS = ['--system', resolve(import.meta.dirname, 'fixtures/racy-queue.ts')];
const CACHE = ['--system', resolve(import.meta.dirname, '../../examples/cache.ts')];

interface CampaignFindings {
  readonly findings: readonly { readonly anomaly: string; readonly scenario: string }[];
}

/** Runs a short campaign and returns the scenario path of its first finding. */
async function findFailingScenario(
  system: readonly string[],
  seed: number,
  out: string,
): Promise<string> {
  const flags = ['--cases', '20', '--seed', String(seed), '--findings', '1', '--out', out];
  const result = await cli.run('run', ...system, ...flags, '--json');
  expect(result.code).toBe(1);
  const [finding] = (parseJsonOutput(result) as unknown as CampaignFindings).findings;
  return finding?.scenario ?? '';
}

describe('a job queue that can dequeue a job twice', () => {
  let scenarioPath = '';
  beforeAll(async () => void (scenarioPath = await findFailingScenario(JOBS, 1, 'jobs')));

  it('replay reports a queue-specific anomaly that was shrunk to three operations', async () => {
    const { code, stdout } = await cli.run('replay', scenarioPath, ...JOBS);
    expect(code).toBe(1);
    expect(stdout).toContain('✗ violation: dequeued-twice (3 operations)');
    expect(stdout).toContain('✗ violation: dequeued-twice');
    expect(stdout).toContain('matches the recorded result');
  });

  it('replaying the finding reproduces its expected result', async () => {
    const { code } = await cli.run('replay', scenarioPath, ...JOBS, '--expected');
    expect(code).toBe(0);
  });

  it('replay rejects the finding when --system is missing or names a different system', async () => {
    const withoutSystem = await cli.run('replay', scenarioPath);
    expect([withoutSystem.code, withoutSystem.stderr]).toEqual([
      254,
      expect.stringContaining('--system FILE.ts'),
    ]);
    const withWrongSystem = await cli.run('replay', scenarioPath, '--system', 'kvpaxos');
    expect([withWrongSystem.code, withWrongSystem.stderr]).toEqual([
      254,
      expect.stringContaining('written for a different kind of system than kvpaxos'),
    ]);
  });

  it('replay rejects an unknown operation and reports its position in the file', async () => {
    const text = cli.read(scenarioPath).replace('"kind": "deq"', '"kind": "dek"');
    const { code, stderr } = await cli.run('replay', cli.write('typo.json', text), ...JOBS);
    expect(code).toBe(254);
    expect(stderr).toMatch(/typo\.json:\d+:\d+: clients\.\d\.operations\.\d\.operation/);
  });

  it('the report of a custom system does not mention kvpaxos', async () => {
    expect((await cli.run('report', scenarioPath, ...JOBS, '--out', 'jobs.html')).code).toBe(0);
    const page = cli.read('jobs.html');
    const body = page.slice(page.indexOf('<body'), page.indexOf('<script'));
    expect(body).toContain('dequeued-twice');
    expect(body).not.toMatch(/kvpaxos|Paxos|ZeroMQ|The same scenario/);
  });
});

// The system module loads its own copy of the checker. Both copies must agree on the meaning of the
// model's return values.
it('finds and replays a violation of a user-defined model', { tags: 'slow' }, async () => {
  const counterSystem = ['--system', resolve(import.meta.dirname, 'fixtures/loses-increments.ts')];
  const scenarioPath = await findFailingScenario(counterSystem, 1, 'counting');
  expect((await cli.run('replay', scenarioPath, ...counterSystem, '--expected')).code).toBe(0);
});

it(
  'shrinks a cache failure to three operations and one delayed response',
  { tags: 'slow' },
  async () => {
    const scenarioPath = await findFailingScenario(CACHE, 3, 'cache');
    const { faults, overrides, clients } = JSON.parse(cli.read(scenarioPath));
    expect(faults).toEqual([]);
    expect(overrides).toHaveLength(1);
    expect(clients.flatMap(({ operations }: { operations: unknown[] }) => operations)).toHaveLength(
      3,
    );
    const shrinkResult = await cli.run('shrink', scenarioPath, ...CACHE, '--out', 'small.json');
    expect(shrinkResult.stderr).toContain('3 operations');
  },
);
