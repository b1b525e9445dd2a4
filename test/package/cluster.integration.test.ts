// Runs unchanged Node.js servers in the simulator of the installed linlab tarball.

// @module-tag sampled

import { beforeAll, expect, it } from 'vitest';
import { runs } from '../support/runs.ts';
import type { RunRecord } from '../../src/lab/run/record.ts';
import { installOffline } from '../support/offline-install.ts';
import { Project } from '../support/project.ts';

const project = new Project('module');

beforeAll(async () => {
  await installOffline(project);
  project.copyFixture('kvpaxos-system.mjs');
  await project.run('linlab init cluster');
});

it(
  'the shipped `kvpaxos serve` and its client pass a campaign with faults',
  { tags: 'search' },
  async () => {
    const cases = runs(12, 3);
    const output = await project.run(
      `linlab run --system ./kvpaxos-system.mjs --cases ${cases} --seed 1 --workers ${runs(2)}`,
    );
    expect(output).toContain(
      `kvpaxos-serve on sim: ${cases} linearizable, 0 violations, 0 unknown`,
    );
  },
);

it('the same definition runs `kvpaxos serve` as real processes', { tags: 'search' }, async () => {
  const flags = '--host live --faults none --cases 1 --seed 1 --allow-inconclusive';
  expect(await project.run(`linlab run --system ./kvpaxos-system.mjs ${flags}`)).toContain(
    '1 linearizable',
  );
});

// The tutorial's test searches for this bug and shrinks it.
it(
  'testSystem reports the bug of the template, and the failure replays exactly in another process',
  { tags: 'search' },
  async () => {
    project.copyFixture('stale-read.json');
    project.write(
      'cluster.test.js',
      `import { rejects } from 'node:assert';
    import { test } from 'node:test';
    import { testSystem } from 'linlab';
    import { system } from './system.js';
    test('cluster', () => rejects(testSystem(system, { replay: 'stale-read.json' }), ({ run, scenarioPath }) => {
      console.log(JSON.stringify({ run, scenarioPath }));
      return true;
    }));`,
    );
    await project.run('esbuild cluster.ts --outfile=system.js');
    const { run, scenarioPath } = JSON.parse(
      /\{"run".*/.exec(await project.run('node cluster.test.js'))?.[0] ?? '',
    ) as { run: RunRecord; scenarioPath: string };
    await project.run('linlab report stale-read.json --system ./cluster.ts --out report.html');
    expect(project.read('report.html')).toContain('no majority responded');
    expect(project.read('report.html')).not.toMatch(/n\d \(the leader\)/);
    const replay = await project.run(
      `linlab replay '${scenarioPath}' --system ./cluster.ts --json`,
      1,
    );
    expect(replay).toContain(run.traceHash);
  },
);
