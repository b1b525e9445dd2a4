// A command outlives code under test that exits, loops forever or fills the heap, and loses nothing that it
// has found.

import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { parseCampaign } from '../../src/schemas/output.ts';
import { spawnLinlab, until } from './child-processes.ts';
import { createCliHarness } from './cli-harness.ts';
import { sampleOf } from '../support/runs.ts';

const SYSTEM = ['--system', join(import.meta.dirname, 'fixtures/fatal-system.ts')];
const RUN = ['run', ...SYSTEM, '--seed', '1', '--cases', '5', '--out', 'out'];

function project() {
  const { folder, read, clear } = createCliHarness();
  onTestFinished(clear);
  const start = (mistake: string, ...argv: string[]) => {
    vi.stubEnv('MISTAKE', mistake);
    if (mistake === 'leak') vi.stubEnv('NODE_OPTIONS', '--max-old-space-size=256');
    const child = spawnLinlab(folder, ...argv);
    vi.unstubAllEnvs();
    onTestFinished(() => child.kill('SIGKILL'));
    return child;
  };
  return {
    read,
    start,
    has: (path: string) => existsSync(join(folder, path)),
    list: (path: string) => readdirSync(join(folder, path)),
    campaign: () => parseCampaign(read('out/campaign.json'), 'campaign.json'),
    async run(mistake: string, ...argv: string[]) {
      const child = start(mistake, ...argv);
      return { code: await child.ended, text: child.stdout() + child.stderr() };
    },
  };
}

describe('a fatal error', () => {
  it.each(
    sampleOf([
      ['exit-in-invariant', 'sim', '2', 0, /called process.exit\(0\) at .*fatal-system.ts/],
      ['exit-in-reset', 'live', '1', 1, /called process.exit\(0\) at .*reset/],
      ['loop', 'live', '1', 0, /loops forever in perform \(.*fatal-system.ts:\d+\)/],
      ['loops', 'live', '1', 0, /loops forever in spin/],
      ['leak', 'sim', '1', 0, /ran out of memory.*--max-old-space-size/],
    ]),
  )(
    'from %s on %s with %s workers ends the campaign with a named case and a report',
    { tags: 'sampled' },
    async (mistake, host, workers, firstCase, message) => {
      const { run, has, campaign } = project();
      const { code, text } = await run(mistake, ...RUN, '--host', host, '--workers', workers);
      expect(code, text).toBe(2);
      expect(text).toMatch(message);
      expect(text).not.toContain('debugger');
      const { ended, broken } = campaign();
      expect([ended, broken]).toMatchObject([{ kind: 'fatal' }, [{ firstCase, cases: 1 }]]);
      expect(has('out/report.html')).toBe(true);
    },
  );

  it.each(sampleOf(['exit-when-shrinking', 'exit-when-confirming']))(
    'from %s is named beside the finding',
    { tags: 'sampled' },
    async (mistake) => {
      const { run, has, campaign } = project();
      const brief = mistake.endsWith('confirming') ? ['--no-shrink'] : [];
      const { code, text } = await run(mistake, ...RUN, '--findings', '1', ...brief);
      expect(code, text).toBe(1);
      expect(JSON.stringify(campaign().findings)).toContain('called process.exit(0)');
      expect(has('out/report.html')).toBe(true);
    },
  );

  it('leaves a replay undecided, with a report', async () => {
    const { run, has } = project();
    await run('exit-in-invariant', ...RUN);
    const replay = ['replay', 'out/broken/01-exit.json', ...SYSTEM, '--report', 'replay.html'];
    const { code, text } = await run('exit-in-invariant', ...replay);
    expect([code, has('replay.html')], text).toEqual([2, true]);
    expect(text).toContain('called process.exit(0)');
  });
});

it('a campaign that was killed in its first shrink resumes', { tags: 'search' }, async () => {
  const { run, campaign } = project();
  expect((await run('killed-when-shrinking', ...RUN, '--findings', '1')).code).toBeNull();
  const { code, text } = await run('none', 'run', '--resume', 'out');
  expect(code, text).toBe(1);
  expect(campaign().findings).toHaveLength(1);
});

it('the copy of a Ctrl-C that npm forwards does not cost the report', async () => {
  const { start, has } = project();
  const child = start('', 'run', ...SYSTEM, '--host', 'live', '--out', 'out');
  await until(() => has('out/progress.json') || !child.isRunning());
  child.kill('SIGINT');
  // Two signals of one kind might be merged on their way.
  child.kill('SIGTERM');
  expect([await child.ended, has('out/report.html')]).toEqual([130, true]);
});

it.each(['sim', 'live'])(
  'a server that does not start on %s is bad input, and leaves its log in the output directory',
  async (host) => {
    const { run, list, read } = project();
    const { code, text } = await run('no-start', ...RUN, '--host', host);
    expect(code, text).toBe(254);
    const logs = list('out').filter((name) => name.startsWith('linlab-start-'));
    expect(logs.map((name) => read(`out/${name}/n0.log`))).toEqual([
      expect.stringContaining('the configuration is missing'),
    ]);
  },
);
