// Tests that `linlab` and `kvpaxos` escape terminal control sequences and CI commands in
// user-supplied text, such as arguments and scenario fields.

import type { Command } from 'commander';
import { renameSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import {
  HOSTILE_TEXT,
  HOSTILE_LINE,
  findControlSequences,
  READABLE,
} from '../support/hostile-text.ts';
import { newProgram } from '../../src/cli/main.ts';
import { newStoreProgram } from '../../src/cli/store/program.ts';
import type { CliResult } from './cli-harness.ts';
import type { RunningSystem, SystemUnderTest } from '../../src/lab/run/system.ts';
import { CORRECT_STORE } from '../../src/kvpaxos/testing/registry.ts';
import { createCliHarness } from './cli-harness.ts';
import { STORE_STAND_IN } from './fixtures/stable-cases.ts';
import { createStoreCli } from './store/cli-harness.ts';

const cli = createCliHarness();
const store = createStoreCli();
afterAll(() => {
  cli.clear();
  store.cleanUp();
});

/**
 * A module whose system fails every run with control sequences in its message. It reads the system
 * from a global to avoid loading linlab again.
 */
const SYSTEM_MODULE = 'own.mjs';
const failingSystem: SystemUnderTest = {
  ...STORE_STAND_IN,
  name: HOSTILE_LINE,
  description: HOSTILE_LINE,
  expected: 'violation',
  hosts: ['sim'],
  faults: [],
  start: async (host) => {
    const running = await CORRECT_STORE.start(host);
    const failure = { kind: 'invariant', id: 'chosen-once', replica: 0, atMs: 0, step: 0 } as const;
    const execute: RunningSystem['execute'] = async (scenario, options) => {
      return {
        ...(await running.execute(scenario, options)),
        failures: [{ ...failure, detail: HOSTILE_TEXT }],
      };
    };
    return { ...running, execute };
  },
};
Object.assign(globalThis, { always: failingSystem });
cli.write(SYSTEM_MODULE, 'export const system = globalThis.always;');

/**
 * Asserts that the output has no control sequences or CI commands, except linlab's own annotations.
 */
function expectEscaped({ stdout, stderr }: Pick<CliResult, 'stdout' | 'stderr'>): void {
  const ownAnnotations = /^::(?:error|warning) title=.*$/gm;
  expect(findControlSequences(stdout.replace(ownAnnotations, '') + stderr)).toEqual([]);
}

/**
 * Builds command lines with the unsafe text in every argument and option value. Each ends with an
 * unknown flag, so the command never runs.
 */
function buildCommandLines(command: Command): string[][] {
  const args = [command.name(), ...command.registeredArguments.map(() => HOSTILE_TEXT)];
  const valueOptions = command.options.filter(({ flags }) => /[<[]/.test(flags));
  return [
    [...args, HOSTILE_TEXT, `--${HOSTILE_TEXT}`],
    ...valueOptions.map(({ long }) => [...args, long ?? '', HOSTILE_TEXT, '--unheard-of']),
  ];
}

const IO = { env: {}, stdout: process.stdout } as never;
const setExitCode = (): void => undefined;

describe('control sequences in arguments', () => {
  const linlabCommands = newProgram({ io: IO, setExitCode }).commands;
  it.each(linlabCommands.map((command) => [command.name(), command] as const))(
    'linlab %s escapes control sequences in its arguments',
    async (_, command) => {
      for (const line of buildCommandLines(command)) expectEscaped(await cli.run(...line));
    },
  );

  const kvpaxosCommands = newStoreProgram({ io: IO, setExitCode }).commands;
  it.each(kvpaxosCommands.map((command) => [command.name(), command] as const))(
    'kvpaxos %s escapes control sequences in its arguments',
    async (_, command) => {
      for (const line of buildCommandLines(command)) expectEscaped(await store.run(...line));
    },
  );
});

describe('control sequences in a scenario', () => {
  const FILE = `${HOSTILE_LINE.replaceAll('/', '')}.json`;

  beforeAll(() => {
    const put = { kind: 'put', key: HOSTILE_TEXT, value: HOSTILE_TEXT };
    const operations = [put, { kind: 'get', key: HOSTILE_TEXT }].map((operation) => {
      return { afterMs: 100, operation };
    });
    const scenario = {
      format: 'linlab/scenario@1',
      name: HOSTILE_TEXT,
      about: HOSTILE_TEXT,
      replicas: 3,
    };
    const text = JSON.stringify({ ...scenario, clients: [{ operations }] });
    cli.write('s.json', text.replaceAll('\u007f', '\\u007f'));
    renameSync(join(cli.folder, 's.json'), join(cli.folder, FILE));
  });

  it.each([
    ['replay', FILE, '--host', 'sim', '--json'],
    ['replay', FILE, '--host', 'sim', '--system', SYSTEM_MODULE, '--report', 'page.html'],
    ['replay', FILE, '--expected'],
    ['shrink', FILE],
    ['recheck', FILE],
    ['report', FILE, '--out', HOSTILE_LINE],
    ['corpus', '.'],
    ['run', '--system', FILE],
    ['run', '--corpus', '.', '--cases', '1', '--host', 'sim', '--out', HOSTILE_LINE],
  ])('%s escapes control sequences in the scenario and its file name', async (...line) => {
    expectEscaped(await cli.run(...line));
  });

  it('replay preserves letters, emoji and line breaks while escaping control sequences', async () => {
    const { stdout } = await cli.run('replay', FILE, '--host', 'sim');
    expect(stdout).toContain(`${READABLE.slice(1)} \\u001b[2J`);
    expect(stdout).toContain(`put "${READABLE} \\u001b[2J`);
    expect(stdout).toContain('\n\\u003a:error::of GitHub\n');
    expectEscaped({ stdout, stderr: '' });
  });
});

it('escapes control sequences in findings on GitHub Actions', async () => {
  const argv = ['run', '--system', SYSTEM_MODULE, '--host', 'sim', '--workers', '1', '--seed', '1'];
  const env = { GITHUB_ACTIONS: 'true', FORCE_COLOR: '' };
  const result = await cli.runWith({ env }, ...argv, '--cases', '1', '--out', 'c');
  expect(result.code).toBe(1);
  expectEscaped(result);
  expect(result.stdout).toMatch(/^::error title=/m);
  expect(findControlSequences(cli.read('c/summary.md'))).toEqual([]);
});

it("escapes control sequences in an error thrown by a user's module", async () => {
  cli.write('throws.mjs', `throw new Error(${JSON.stringify(HOSTILE_TEXT)});`);
  const result = await cli.run('run', '--system', 'throws.mjs');
  expect(result.stderr).toContain(READABLE);
  expectEscaped(result);
});

it("keeps linlab's own colors but escapes color codes in user input", async () => {
  const { stderr } = await cli.runWith({ env: { FORCE_COLOR: '1' } }, '\u001b[31mred');
  expect(stderr).toContain("\u001b[31mlinlab:\u001b[39m unknown command '\\u001b[31mred'");
});
