// Tests that a rerun and `linlab serve` know every file that each kind of campaign writes.

import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { missing } from '../../support/prerequisites.ts';
import { createCliHarness } from '../cli-harness.ts';
import { expectServedWhole, filesIn } from './whole-campaign.ts';

const cli = createCliHarness();
afterAll(cli.clear);

const fixture = (name: string): string => join(import.meta.dirname, '../fixtures', name);
const COMMON = ['--seed', '1', '--workers', '1'];
const SIM = ['run', '--host', 'sim', ...COMMON];

/** Runs the campaign twice, and expects that the second run keeps every file of the first. */
async function expectKeptAndServed(out: string, argv: string[], paths: string[]): Promise<void> {
  const { code, stderr } = await cli.run(...argv, '--out', out);
  const first = filesIn(join(cli.folder, out));
  for (const path of paths) expect(Object.keys(first).join('\n'), stderr).toContain(path);
  expect((await cli.run(...argv, '--out', out)).code).toBe(code);
  expect(filesIn(join(cli.folder, out, 'previous/1'))).toEqual(first);
  await expectServedWhole(cli, out);
}

it.each([
  ['undecided', ['--cases', '17', '--check-budget', '3'], ['unknown/', 'runs/case-']],
  ['host-error', ['--cases', '3', '--system', fixture('host-fails-once.ts')], ['broken/']],
  [
    'several-failures',
    ['--findings', '1', '--system', fixture('fails-in-several-ways.ts')],
    ['findings/', 'others/'],
  ],
  [
    'server',
    ['--cases', '1', '--no-shrink', '--system', fixture('misread-server.ts')],
    ['/n0.log', '/n0/header'],
  ],
])('keeps, zips and deletes every file of the %s campaign', async (out, flags, paths) => {
  await expectKeptAndServed(out, [...SIM, ...flags], paths);
});

it(
  "moves a user's notes among the files of the nodes, and neither zips nor deletes them",
  { tags: 'search' },
  async () => {
    const argv = [...SIM, '--cases', '1', '--no-shrink', '--system', fixture('misread-server.ts')];
    await cli.run(...argv, '--out', 'notes');
    const [name] = readdirSync(join(cli.folder, 'notes/nodes'));
    const notes = ['notes.txt', 'n0/notes.txt'].map((path) => `nodes/${String(name)}/${path}`);
    for (const path of notes) cli.write(`notes/${path}`, 'mine');
    await expectServedWhole(cli, 'notes', notes);
    expect((await cli.run(...argv, '--out', 'notes')).code).toBe(1);
    await expectServedWhole(
      cli,
      'notes',
      notes.map((path) => `previous/1/${path}`),
    );
  },
);

it.skipIf(missing('proc'))(
  'zips and deletes the history and logs of a Maelstrom test',
  async () => {
    const node = join(import.meta.dirname, '../../../examples/maelstrom-node.mjs');
    const flags = '--node-count 1 --time-limit 30 --rate 1 --cases 1 --out maelstrom'.split(' ');
    for (let run = 0; run < 2; run++)
      expect((await cli.run('maelstrom', '--bin', node, ...COMMON, ...flags)).code).toBeLessThan(3);
    expect(await expectServedWhole(cli, 'maelstrom')).toEqual(
      expect.arrayContaining(['history.edn', 'node-logs/n0.log']),
    );
  },
);
