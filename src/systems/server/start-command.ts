// Prepares the command of a server for a report. Reports are shared, and environment variables often
// hold secrets, so only their names are kept.

import type { StartCommand } from '../../lab/run/observations.ts';

/** A shell word, which may have quoted parts, or a separator of commands. */
const TOKEN = /(?:'[^']*'|"(?:[^"\\]|\\.)*"|\$\([^)]*\)|\\.|[^\s;&|()'"\\])+|[;&|(\n]/gs;
const SEPARATOR = /^[;&|(\n]$/;
const ASSIGNMENT = /^['"]?([A-Za-z_]\w*)=/;

/** Assignments may follow these words and their flags. */
const SETS_VARIABLES = /^(?:.*\/)?(?:env|export)$/;

export function describeCommand(commandLine: string): StartCommand {
  const variables = new Set<string>();
  let acceptsAssignment = true;
  const command = commandLine.replaceAll(TOKEN, (token) => {
    const [, name] = acceptsAssignment ? (ASSIGNMENT.exec(token) ?? []) : [];
    if (name !== undefined) {
      variables.add(name);
      return `${name}=…`;
    }
    const continues = acceptsAssignment && /^(?:-|\\\n)/.test(token);
    acceptsAssignment = continues || SEPARATOR.test(token) || SETS_VARIABLES.test(token);
    return token;
  });
  return { command, variables: [...variables] };
}
