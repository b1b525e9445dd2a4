// Checks that the help of every command has a valid example and lists the exit codes.

import type { Command } from 'commander';
import { afterAll, expect, it } from 'vitest';
import type { Io } from '../../src/cli/io/io.ts';
import { newProgram } from '../../src/cli/main.ts';
import { newStoreProgram } from '../../src/cli/store/program.ts';
import { createCliHarness } from './cli-harness.ts';
import { createStoreCli } from './store/cli-harness.ts';

const cli = createCliHarness();
const store = createStoreCli();
afterAll(() => {
  cli.clear();
  store.cleanUp();
});

const io = { stdout: process.stdout, stderr: process.stderr, env: {} } as unknown as Io;
const context = { io, setExitCode: () => undefined };

/** Returns the commands that have no subcommands, each with its path of command names. */
function leafCommands(command: Command, path: readonly string[] = []): [Command, string[]][] {
  const visibleCommands = command.createHelp().visibleCommands(command);
  const subcommands = visibleCommands.filter((subcommand) => subcommand.name() !== 'help');
  if (subcommands.length === 0) return [[command, [...path]]];
  return subcommands.flatMap((subcommand) =>
    leafCommands(subcommand, [...path, subcommand.name()]),
  );
}

/** Parses `argv` without running any action and returns the path of the selected command. */
async function resolveCommand(program: Command, argv: readonly string[]): Promise<string> {
  let selectedPath = '';
  for (const [command, path] of leafCommands(program)) {
    command.action(() => void (selectedPath = path.join(' ')));
  }
  await program.parseAsync(argv, { from: 'user' });
  return selectedPath;
}

const PROGRAMS = [
  ['linlab', newProgram, cli],
  ['kvpaxos', newStoreProgram, store],
] as const;

it.each(
  PROGRAMS.flatMap(([name, createProgram, { run }]) =>
    leafCommands(createProgram(context)).map(
      ([, path]) => [name, path.join(' '), createProgram, run] as const,
    ),
  ),
)(
  'the help of %s %s has a valid example and lists the exit codes',
  async (name, path, createProgram, run) => {
    const { stdout } = await run(...path.split(' '), '--help');
    const examples = /\nExamples?:\n((?: {2}.*\n)+)/.exec(stdout)?.[1]?.trim().split(/\n +/) ?? [];
    const lines = examples.map((line) => line.split(`${name} `)[1]?.replace(')', '') ?? '');
    // Remove output redirections, which the shell would handle.
    const argvs = lines.map((line) => line.replace(/ > .*/, '').split(' '));
    const selectedPaths = argvs.map((argv) => resolveCommand(createProgram(context), argv));
    expect(await Promise.all(selectedPaths)).toContain(path);
    expect(stdout).toMatch(/\nExit codes:\n {2}0 /);
  },
);
