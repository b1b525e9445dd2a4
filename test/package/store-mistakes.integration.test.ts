// Makes one-line mistakes in an installed copy of the store, which the default campaign must notice.

import { readdirSync } from 'node:fs';
import { beforeAll, expect, it, onTestFinished } from 'vitest';
import { parseCampaign } from '../../src/schemas/output.ts';
import { Project } from '../support/project.ts';
import { tarballs } from '../support/tarballs.ts';

const project = new Project('module');
beforeAll(async () => project.install((await tarballs()).linlab));

/** Replaces the text in the one file that has it, until the test ends. */
function makeMistake(right: string, wrong: string): void {
  const dist = 'node_modules/linlab/dist';
  const [file = '', ...others] = readdirSync(project.path(dist), { recursive: true })
    .map((name) => `${dist}/${String(name)}`)
    .filter((name) => name.endsWith('.js') && project.read(name).includes(right));
  expect(others).toEqual([]);
  const original = project.read(file);
  project.write(file, original.replace(right, wrong));
  onTestFinished(() => project.write(file, original));
}

const campaignIn = (out: string) => parseCampaign(project.read(`${out}/campaign.json`), out);

it('a store that drops the frames of its peers gets no pass, but a result and a report', async () => {
  makeMistake('header.to !== replica', 'header.to === replica');
  const output = await project.run(
    'linlab run --seed 1 --cases 2 --allow-inconclusive --out mute',
    2,
  );
  expect(output).toMatch(
    /^\? kvpaxos:deployed on sim stopped without a verdict: .*served no read/m,
  );
  expect(output).not.toMatch(/✓|not run:/);
  expect(project.read('mute/report.html')).toContain('served no read');
  expect(project.read('mute/junit.xml')).toContain('<failure type="error"');
  await project.run('linlab watch mute', 2);
});

it('a store that never syncs its log gets a finding, which survives a merge and fails in a corpus', async () => {
  makeMistake('O_RDWR | O_DSYNC', 'O_RDWR');
  const flags = '--seed 1 --cases 2 --findings 1 --no-shrink --shard 2/2';
  const output = await project.run(`linlab run ${flags} --out unsynced`, 1);
  expect(output).toMatch(/^✗ kvpaxos:deployed on sim failed in 1 of 1 case/m);
  expect(output).toMatch(/^rerun: .* --system kvpaxos:deployed --host sim /m);
  await project.run('linlab merge unsynced --out merged', 1);
  for (const out of ['unsynced', 'merged']) {
    const scenario = `${out}/findings/01-lost-write.json`;
    expect(campaignIn(out)).toMatchObject({
      cases: 1,
      verdicts: { linearizable: 1, violation: 0 },
      findings: [{ system: 'kvpaxos:deployed', host: 'sim', cases: 1, scenario }],
      deployed: [{ host: 'sim', verdicts: { violation: 1 } }],
    });
  }
  const corpusRun = await project.run(
    `linlab run ${flags} --corpus merged/findings --out again`,
    1,
  );
  expect(corpusRun).toContain('✗ merged/findings/01-lost-write.json: stale-read');
  await project.run('linlab report merged --out again.html');
  expect(project.read('again.html')).toContain('case 1 of kvpaxos:deployed on sim');
});
