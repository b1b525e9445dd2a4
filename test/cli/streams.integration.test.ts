// Tests how colors and the progress line depend on the output stream and the environment.

import { Writable } from 'node:stream';
import { afterAll, describe, expect, it } from 'vitest';
import type { OutputStream } from '../../src/cli/io/io.ts';
import { newProgressView } from '../../src/cli/output/progress.ts';
import type { Progress } from '../../src/lab/campaign/campaign.ts';
import { createCliHarness } from './cli-harness.ts';

const cli = createCliHarness();
afterAll(cli.clear);

function createFakeTerminal(): OutputStream & { text: () => string } {
  const chunks: string[] = [];
  const stream = new Writable({
    write: (chunk: Buffer, _encoding, done) => {
      chunks.push(chunk.toString());
      done();
    },
  });
  return Object.assign(stream, { isTTY: true, columns: 80, text: () => chunks.join('') });
}

const ESCAPE = '\u001b[';
const RUN = ['run', '--host', 'sim', '--cases', '2', '--seed', '1', '--out', 'o'];

describe('colors', () => {
  it.each([
    [{}, [], true],
    [{ NO_COLOR: '1' }, [], false],
    [{ TERM: 'dumb' }, [], false],
    [{ FORCE_COLOR: '1' }, ['--json'], false],
  ])(
    'on a terminal with the environment %j and the flags %j, color output is %s',
    async (env, flags, colored) => {
      const stdout = createFakeTerminal();
      await cli.runWith({ stdout, env }, ...RUN, ...flags);
      expect(stdout.text().includes(ESCAPE)).toBe(colored);
    },
  );

  it('FORCE_COLOR enables colors when stdout is not a terminal', async () => {
    const { stdout } = await cli.runWith({ env: { FORCE_COLOR: '1' } }, ...RUN);
    expect(stdout).toContain(ESCAPE);
  });

  it('colors error messages when stderr is a terminal', async () => {
    const stderr = createFakeTerminal();
    await cli.runWith({ stderr }, 'rnu');
    expect(stderr.text()).toContain(ESCAPE);
  });
});

describe('progress', () => {
  const progress: Progress = {
    phase: 'running',
    cases: 1,
    casesMax: null,
    seconds: 1,
    secondsMax: 60,
    casesPerSecond: 1,
    virtualSeconds: 1,
    findings: 0,
    marks: 0,
    states: 0,
    chanceOfNew: null,
    verdicts: { linearizable: 1, holds: 0, violation: 0, unknown: 0 },
  };

  async function renderProgress(
    isTty: boolean,
    json: boolean,
    findingsMax: number | null = null,
  ): Promise<string> {
    const stderr = createFakeTerminal();
    Object.assign(stderr, { isTTY: isTty });
    const interrupt = new AbortController().signal;
    const io = {
      stdout: stderr,
      stderr,
      env: {},
      cwd: '/',
      command: '',
      readStdin: () => Promise.resolve(new Uint8Array()),
      listenForInterrupt: () => interrupt,
    };
    const view = await newProgressView(io, json, interrupt, { findingsMax });
    view.update({ ...progress, secondsMax: 60 });
    view.end();
    return stderr.text();
  }

  it('shows the progress line immediately on a terminal', async () => {
    expect(await renderProgress(true, false)).toContain('1 case · nothing found');
  });

  it('does not print the first progress update immediately when stderr is not a terminal', async () => {
    expect(await renderProgress(false, false)).toBe('');
  });

  it('estimates no remaining time with a limit on findings', async () => {
    expect(await renderProgress(true, false)).toContain(' left');
    expect(await renderProgress(true, false, 1)).not.toContain(' left');
  });

  it('prints no progress with --json', async () => {
    expect(await renderProgress(true, true)).toBe('');
  });
});
