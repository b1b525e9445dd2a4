// Checks that the current programs accept every command, argument and flag of past releases.

import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { readArguments } from '../../checker/src/cli/arguments.ts';
import type { Context } from '../../src/cli/io/context.ts';
import { newProgram } from '../../src/cli/main.ts';
import { newStoreProgram } from '../../src/cli/store/program.ts';
import type { CommandTree, Flag } from './command-tree.ts';
import { buildCommandTree } from './command-tree.ts';
import { releasePath, RELEASES } from './releases.ts';

const stubContext = { io: {}, setExitCode: () => undefined } as unknown as Context;
const CURRENT_PROGRAMS = [newProgram(stubContext), newStoreProgram(stubContext)].map(
  buildCommandTree,
);

function findBreakingFlagChanges(released: Flag, flags: readonly Flag[]): string[] {
  const label = released.names.join(', ');
  const current = flags.find(({ names }) => released.names.every((name) => names.includes(name)));
  if (current === undefined) return [`${label} was removed`];
  const removedChoices = released.choices.filter((choice) => !current.choices.includes(choice));
  const acceptsAnyValue = current.choices.length === 0;
  return [
    ...(current.value === released.value ||
    (released.value !== 'optional' && current.value === 'optional')
      ? []
      : [`${label}: its value was ${released.value}, but is now ${current.value}`]),
    ...(released.isVariadic && !current.isVariadic
      ? [`${label} no longer accepts multiple values`]
      : []),
    ...(current.isMandatory && !released.isMandatory ? [`${label} is now required`] : []),
    ...(acceptsAnyValue
      ? []
      : removedChoices.map((choice) => `${label} no longer accepts ${choice}`)),
    ...(!acceptsAnyValue && released.choices.length === 0
      ? [`${label} is now restricted to a list of choices`]
      : []),
  ];
}

function findBreakingChanges(
  released: CommandTree,
  candidates: readonly CommandTree[],
  path = '',
): string[] {
  const current = candidates.find(({ names }) =>
    released.names.every((name) => names.includes(name)),
  );
  const commandPath = `${path}${released.names[0] ?? ''}`;
  if (current === undefined) return [`${commandPath} was removed`];
  const newArguments = current.arguments.slice(released.arguments.length);
  const ownProblems = [
    ...released.arguments.flatMap(({ isRequired, isVariadic }, position) => {
      const argument = current.arguments[position];
      if (argument === undefined) return [`argument ${String(position)} was removed`];
      return [
        ...(argument.isRequired && !isRequired
          ? [`argument ${String(position)} is now required`]
          : []),
        ...(isVariadic && !argument.isVariadic
          ? [`argument ${String(position)} is no longer variadic`]
          : []),
      ];
    }),
    ...(newArguments.some(({ isRequired }) => isRequired) ? ['a required argument was added'] : []),
    ...released.flags.flatMap((flag) => findBreakingFlagChanges(flag, current.flags)),
    ...findNewMandatoryFlags(released, current),
  ];
  const subcommandProblems = released.commands.flatMap((command) =>
    findBreakingChanges(command, current.commands, `${commandPath} `),
  );
  return [...ownProblems.map((problem) => `${commandPath}: ${problem}`), ...subcommandProblems];
}

/** Reports mandatory flags that were added after the release. */
function findNewMandatoryFlags(released: CommandTree, current: CommandTree): string[] {
  const known = new Set(released.flags.flatMap(({ names }) => names));
  const mandatoryFlags = current.flags.filter(({ isMandatory }) => isMandatory);
  return mandatoryFlags
    .filter(({ names }) => !names.some((name) => known.has(name)))
    .map(({ names }) => `${names.join(', ')} is a new required flag`);
}

describe.each(RELEASES)('command-line compatibility with release %s', (release) => {
  const trees = JSON.parse(
    readFileSync(releasePath(release, 'files/commands.json'), 'utf8'),
  ) as CommandTree[];

  it.each(trees.map((tree) => [tree.names[0], tree] as const))(
    '%s still accepts all released commands, arguments and flags',
    (_name, tree) => {
      expect(tree.commands.length).toBeGreaterThan(5);
      expect(findBreakingChanges(tree, CURRENT_PROGRAMS)).toStrictEqual([]);
    },
  );

  const lines = readFileSync(releasePath(release, 'porcupine-ts.txt'), 'utf8').match(/.+/g) ?? [];
  it.each(lines)('still parses %s', (line) => {
    const [, ...argv] = line.split(' ');
    expect(() => readArguments(argv)).not.toThrow();
  });
});
