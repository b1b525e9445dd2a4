// Runs unchanged Node.js servers in the simulator of the installed linlab tarball.

import { beforeAll, expect, it } from 'vitest';
import type { RunRecord } from '../../src/lab/run/record.ts';
import { installOffline } from '../docs/install.ts';
import { Project } from './project.ts';

const project = new Project('module');

beforeAll(async () => {
  await installOffline(project);
  project.copyFixture('kvpaxos-system.mjs');
  await project.run('linlab init cluster');
});

it('the shipped `kvpaxos serve` and its client pass a campaign with faults', async () => {
  const output = await project.run(
    'linlab run --system ./kvpaxos-system.mjs --cases 12 --seed 1 --workers 2',
  );
  expect(output).toContain('kvpaxos-serve on sim: 12 linearizable, 0 violations, 0 unknown');
});

it('the same definition runs `kvpaxos serve` as real processes', async () => {
  const flags = '--host live --faults none --cases 1 --seed 1 --allow-inconclusive';
  expect(await project.run(`linlab run --system ./kvpaxos-system.mjs ${flags}`)).toContain(
    '1 linearizable',
  );
});

it('testSystem shrinks the bug of the template, and the failure replays exactly in another process', async () => {
  project.write(
    'cluster.test.js',
    `import { rejects } from 'node:assert';
    import { test } from 'node:test';
    import { testSystem } from 'linlab';
    import { system } from './system.js';
    test('cluster', () => rejects(testSystem(system, { seed: 1, out: 'out' }), ({ run, scenarioPath }) => {
      console.log(JSON.stringify({ run, scenarioPath }));
      return true;
    }));`,
  );
  await project.run('esbuild cluster.ts --outfile=system.js');
  const { run, scenarioPath } = JSON.parse(
    /\{"run".*/.exec(await project.run('node cluster.test.js'))?.[0] ?? '',
  ) as { run: RunRecord; scenarioPath: string };
  expect(run.scenario.faults).toHaveLength(1);
  expect(run.scenario.clients.flatMap(({ operations }) => operations).length).toBeLessThanOrEqual(
    3,
  );
  expect(project.read('out/report.html')).toContain('no majority responded');
  expect(project.read('out/report.html')).not.toMatch(/n\d \(the leader\)/);
  const replay = await project.run(
    `linlab replay '${scenarioPath}' --system ./cluster.ts --json`,
    1,
  );
  expect(replay).toContain(run.traceHash);
});
