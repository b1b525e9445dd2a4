// Tests how `kvpaxos:deployed` is selected and initialized, and what its smoke tests count as a pass.

import { afterAll, expect, it } from 'vitest';
import { runSmokeTest } from '../../src/builtin/deployed/smoke-tests.ts';
import { scenarioWith } from '../systems/simulated/systems.ts';
import { createCliHarness } from './cli-harness.ts';

const cli = createCliHarness();
afterAll(cli.clear);

const READ = { kind: 'get', key: 'x', read: 'leader' };

it('a replica finishes an interrupted initialization, and is not initialized again after a wipe', async () => {
  const scenario = scenarioWith(
    [
      { kind: 'put', key: 'x', value: 'a' },
      { ...READ, afterMs: 2000 },
    ],
    {
      replicas: 3,
      faults: [
        {
          kind: 'crash',
          target: 0,
          atMs: 0,
          forMs: 0,
          point: { call: 'rename', firstStart: true },
        },
        { kind: 'wipe', target: 1, atMs: 100, forMs: 50 },
      ],
    },
  );
  const { judgement, log = [] } = await runSmokeTest({ title: '', host: 'sim', scenario });
  // Both faults occurred and the run passed, but the first fault precedes every write.
  expect(judgement).toMatchObject({
    verdict: 'unknown',
    explanation: 'no write was acknowledged in time',
  });
  const output = log.map(({ text }) => text).join('\n');
  expect(output).toContain('voters: 0, 1, 2 (configuration 1)');
  // Peers would recognize a newly initialized directory as an outdated copy.
  expect(output).not.toContain('outdated copy');
});

it('replay loads the system by name, and emits a test that calls deployedStore', async () => {
  cli.write('read.json', JSON.stringify(scenarioWith([READ], { replicas: 3 })));
  const { code } = await cli.run(
    'replay',
    'read.json',
    '--system',
    'kvpaxos:deployed',
    '--emit-test',
    'read.test.ts',
  );
  expect(code).toBe(0);
  expect(cli.read('read.test.ts')).toMatch(
    /deployedStore } from 'linlab';[^]*system = deployedStore\(\);/,
  );
});
