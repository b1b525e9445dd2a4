// Checks that the CI and Kubernetes examples are valid YAML and contain valid linlab commands.

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Command } from 'commander';
import { CommanderError } from 'commander';
import { describe, expect, it } from 'vitest';
import { parseAllDocuments } from 'yaml';
import type { Io } from '../../src/cli/io/io.ts';
import { newProgram } from '../../src/cli/main.ts';
import { ROOT } from './child-processes.ts';

/** Collects all strings in a YAML value, joining `command` and `args` into one command line. */
function collectStrings(value: unknown): string[] {
  if (typeof value === 'string') return [value];
  if (Array.isArray(value)) return value.flatMap(collectStrings);
  if (typeof value !== 'object' || value === null) return [];
  const { command, args, ...rest } = value as Record<string, unknown>;
  const words = [command ?? [], args ?? []].flat().map(String);
  return [words.join(' '), ...Object.values(rest).flatMap(collectStrings)];
}

/** Extracts the arguments of each `npx linlab` command in the text. */
function extractCommands(text: string): string[][] {
  const expandedText = text.replace(/\$\{\{[^}]*\}\}/g, '1');
  return [...expandedText.matchAll(/npx linlab ([^;\n]*)/g)].map(([, rest = '']) => {
    return rest.trim().split(/\s+/);
  });
}

const io = { stdout: process.stdout, stderr: process.stderr, env: {} } as unknown as Io;

/** Parses a command line without running it and returns the command's name. */
async function parse(argv: readonly string[]): Promise<string> {
  const program = newProgram({ io, setExitCode: () => undefined });
  let commandName = '';
  for (const command of program.commands) {
    command.action((...actionArgs: unknown[]) => {
      commandName = (actionArgs.at(-1) as Command).name();
    });
  }
  await program.parseAsync(argv, { from: 'user' });
  return commandName;
}

describe.each([
  ['kubernetes.yaml', ['worker', 'run', 'run']],
  ['github-actions.yaml', ['run', 'merge']],
])('%s', (name, commands) => {
  const documents = parseAllDocuments(readFileSync(join(ROOT, 'examples', name), 'utf8'));
  const commandLines = documents
    .flatMap((document) => collectStrings(document.toJS()))
    .flatMap(extractCommands);

  it('the example is valid YAML', () => {
    expect(documents.length).toBeGreaterThan(0);
    for (const { errors } of documents) expect(errors).toEqual([]);
  });

  it('linlab accepts every command in the example', async () => {
    const commandNames = await Promise.all(commandLines.map(parse));
    expect(commandNames).toEqual(commands);
  });

  it('parsing fails when an unknown flag is added to an example command', async () => {
    const [first = []] = commandLines;
    await expect(parse([...first, '--no-such-flag'])).rejects.toThrow(CommanderError);
  });
});
