// Breaks an installed copy of the store, which the default campaign must notice.

import { dirname, join } from 'node:path';
import { beforeAll, expect, it, onTestFinished } from 'vitest';
import { parseCampaign } from '../../src/schemas/output.ts';
import { installOffline } from '../support/offline-install.ts';
import { Project } from '../support/project.ts';

const project = new Project('module');
beforeAll(() => installOffline(project));

const REPLICA = 'node_modules/linlab/dist/builtin/deployed/replica-main.js';

/** Each replica confuses the addresses of its two peers, which drop the frames of another recipient. */
const SWAP_PEERS = `
  const config = JSON.parse(process.argv[2]);
  const [first, second] = config.replicas.filter(({ id }) => id !== config.replica);
  [first.peer, second.peer] = [second.peer, first.peer];
  process.argv[2] = JSON.stringify(config);`;

const IGNORE_DSYNC = `
  import fs from 'node:fs';
  import { syncBuiltinESMExports } from 'node:module';
  const { open, constants } = fs;
  fs.open = (path, flags, ...rest) =>
    open(path, typeof flags === 'number' ? flags & ~constants.O_DSYNC : flags, ...rest);
  syncBuiltinESMExports();`;

/** Makes each replica run the code before its own, until the test ends. */
function makeMistake(code: string): void {
  const original = project.read(REPLICA);
  project.write(join(dirname(REPLICA), 'mistake.js'), code);
  project.write(REPLICA, `import './mistake.js';\n${original}`);
  onTestFinished(() => project.write(REPLICA, original));
}

const campaignIn = (out: string) => parseCampaign(project.read(`${out}/campaign.json`), out);

it('a store that drops the frames of its peers gets no pass, but a result and a report', async () => {
  makeMistake(SWAP_PEERS);
  const output = await project.run(
    'linlab run --seed 1 --cases 2 --allow-inconclusive --workers 1 --out mute',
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

it(
  'a store that never syncs its log gets a finding, which survives a merge and fails in a corpus',
  { tags: 'search' },
  async () => {
    makeMistake(IGNORE_DSYNC);
    // With any seed, the second case of a stage includes a power loss.
    const flags = '--seed 1 --cases 2 --findings 1 --no-shrink --shard 2/2 --workers 1';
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
    // Without faults, only the corpus can fail.
    const corpusRun = await project.run(
      `linlab run ${flags} --faults none --corpus merged/findings --out again`,
      1,
    );
    expect(corpusRun).toContain('✗ merged/findings/01-lost-write.json: stale-read');
    await project.run('linlab report merged --out again.html');
    expect(project.read('again.html')).toMatch(/case \d+ of kvpaxos:deployed on sim/);
  },
);
