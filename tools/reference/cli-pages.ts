// Renders the CLI reference from the definitions that `--help` prints.

import type { Command } from 'commander';
import type { Io } from '../../checker/src/cli/io.ts';
import { newProgram as newCheckerProgram } from '../../checker/src/cli/main.ts';
import { MODEL_DESCRIPTIONS } from '../../checker/src/cli/models.ts';
import type { Context } from '../../src/cli/io/context.ts';
import { newProgram } from '../../src/cli/main.ts';
import { newStoreProgram } from '../../src/cli/store/program.ts';
import { code, codeBlock, paragraphs, section, table } from './markdown.ts';

/** A stub context. Only the help text is read, so the commands need no input or output streams. */
const NO_CONTEXT = { io: {} } as Context;

const fullName = (command: Command): string =>
  command.parent === null ? command.name() : `${fullName(command.parent)} ${command.name()}`;

const subcommands = (parent: Command): Command[] =>
  parent
    .createHelp()
    .visibleCommands(parent)
    .filter((command) => command.name() !== 'help')
    .flatMap((command) => [command, ...subcommands(command)]);

/** Formats the flags and placeholders in help text as code. */
const prose = (text: string): string =>
  text.replaceAll(/`[^`]*`|--[a-z][a-z-]*|<[^>]+>/g, (match) => code(match.replaceAll('`', '')));

const sentence = (text: string): string =>
  prose(text.replace(/^./, (first) => first.toUpperCase()).replace(/\.?$/, '.'));

/** Returns the paragraphs added with `addHelpText`, which Commander exposes only by printing them. */
function extraHelp(command: Command): string[] {
  let text = '';
  command.configureOutput({
    writeOut: (chunk) => void (text += chunk),
    getOutHasColors: () => false,
  });
  command.outputHelp();
  return text.replace(command.helpInformation(), '').trim().split('\n\n');
}

function renderExtra(text: string): string {
  const [title = '', ...lines] = text.split('\n');
  if (!title.startsWith('Example'))
    return text.includes('\n ') ? codeBlock('text', text) : prose(text);
  const commands = lines.map((line) =>
    line.trim().replace(/(?<=^|\(|\| )(linlab|kvpaxos) /g, 'npx $&'),
  );
  return paragraphs(title, codeBlock('shell', commands.join('\n')));
}

function commandSection(command: Command, sharedHelp: readonly string[]): string {
  const help = command.createHelp();
  const args = help
    .visibleArguments(command)
    .map((argument) => [code(argument.name()), prose(help.argumentDescription(argument))]);
  const options = command.options
    .filter((option) => !option.hidden)
    .map((option) => [
      code(option.flags) + (option.mandatory ? ' (required)' : ''),
      prose(help.optionDescription(option)),
    ]);
  return paragraphs(
    `## ${fullName(command)}`,
    sentence(command.description()),
    codeBlock('text', `npx ${fullName(command)} ${command.usage()}`),
    table(['Argument', 'Description'], args),
    table(['Option', 'Description'], options),
    ...extraHelp(command)
      .filter((text) => !sharedHelp.includes(text))
      .map(renderExtra),
  );
}

function commanderPage(program: Command): string {
  const commands = subcommands(program);
  const sharedHelp = extraHelp(program);
  const exitCodes = [...sharedHelp.join('\n').matchAll(/^ +(\d+) +(.*)/gm)].map((match) =>
    match.slice(1),
  );
  const overview = commands.map((command) => [
    `[${code(fullName(command))}](#${fullName(command).replaceAll(' ', '-')})`,
    sentence(command.description()),
  ]);
  return paragraphs(
    `# ${program.name()} command reference`,
    program.description(),
    'This page lists every command and option. Add `--help` to a command to print the same information. `<n>` stands for a whole number, and an option without a value is off by default.',
    table(['Command', 'Purpose'], overview),
    section('## Exit codes', table(['Code', 'Meaning'], exitCodes)),
    ...commands.map((command) => commandSection(command, sharedHelp)),
  );
}

export const linlabCliPage = (): string => commanderPage(newProgram(NO_CONTEXT));

export const kvpaxosCliPage = (): string => commanderPage(newStoreProgram(NO_CONTEXT));

export function checkerCliPage(): string {
  const models = Object.entries(MODEL_DESCRIPTIONS).map(([name, text]) => [code(name), text]);
  return paragraphs(
    commanderPage(newCheckerProgram({} as Io, () => undefined)),
    '## Options of every command',
    '`--json` prints exactly one JSON object per history, including for errors. With several files, the exit code is the most severe one.',
    '## Models',
    '`--model` accepts these names. An arrow points from an operation to its result.',
    table(['Model', 'Operations'], models),
  );
}
