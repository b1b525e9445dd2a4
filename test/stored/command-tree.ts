// Describes a program's commands, arguments and flags as plain data.

import type { Command, Option } from 'commander';

export interface Flag {
  /** The short and long names, such as `-h` and `--help`. */
  readonly names: readonly string[];
  readonly value: 'none' | 'optional' | 'required';
  readonly isVariadic: boolean;
  readonly isMandatory: boolean;
  readonly choices: readonly string[];
}

export interface CommandTree {
  readonly names: readonly string[];
  readonly arguments: readonly { readonly isRequired: boolean; readonly isVariadic: boolean }[];
  readonly flags: readonly Flag[];
  readonly commands: readonly CommandTree[];
}

function valueOf(option: Option): Flag['value'] {
  if (option.required) return 'required';
  return option.optional ? 'optional' : 'none';
}

export function buildCommandTree(command: Command): CommandTree {
  const help = command.createHelp();
  return {
    names: [command.name(), ...command.aliases()],
    arguments: command.registeredArguments.map(({ required, variadic }) => ({
      isRequired: required,
      isVariadic: variadic,
    })),
    flags: [...new Set([...help.visibleOptions(command), ...command.options])].map((option) => ({
      names: [option.short, option.long].filter((name) => name !== undefined && name !== null),
      value: valueOf(option),
      isVariadic: option.variadic,
      isMandatory: option.mandatory,
      choices: option.argChoices ?? [],
    })),
    commands: command.commands.map(buildCommandTree),
  };
}
