// Checks that linlab recognizes the campaign directories of past releases as its own.

import { existsSync, readdirSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { expect, it } from 'vitest';
import { deleteCampaignFiles } from '../../src/runner/campaign/clear-folder.ts';
import { listEntries } from '../../src/runner/campaign/layout.ts';
import { newFolder, releasePath, RELEASES, releasesWith, unpack } from './releases.ts';

const ARCHIVES = [
  'campaign',
  'killed',
  'part-1',
  'default',
  'killed-default',
  'project',
  'leveldb',
];
const folder = newFolder();

it.each(RELEASES)('a rerun and Delete recognize every campaign file of release %s', (release) => {
  const root = join(folder, release);
  for (const name of ARCHIVES)
    if (existsSync(releasePath(release, `files/${name}.zip`))) unpack(release, name, root);
  const records = readdirSync(root, { recursive: true, encoding: 'utf8' }).filter((path) =>
    ['campaign.json', 'live.json'].includes(basename(path)),
  );
  const campaigns = records
    .map((path) => join(root, dirname(path)))
    .filter((path) => basename(dirname(path)) !== 'deployed');
  expect(campaigns.length).toBeGreaterThanOrEqual(3);
  for (const campaign of campaigns) {
    expect(listEntries(campaign).filter(({ owner }) => owner !== 'campaign')).toEqual([]);
    deleteCampaignFiles(campaign);
    expect(readdirSync(campaign, { recursive: true }), campaign).toEqual([]);
  }
});

it("Delete keeps a user's file beside those that linlab-files.json lists", () => {
  expect.hasAssertions();
  for (const release of releasesWith('project')) {
    const campaign = join(unpack(release, 'project', join(folder, 'lists', release)), 'stall');
    const nodes = 'nodes/01-liveness';
    if (!existsSync(join(campaign, nodes, 'linlab-files.json'))) continue;
    writeFileSync(join(campaign, nodes, 'notes.txt'), 'mine');
    deleteCampaignFiles(campaign);
    expect(readdirSync(join(campaign, nodes), { recursive: true }), release).toEqual(['notes.txt']);
  }
});
