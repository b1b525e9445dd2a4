/** The `check` command, which linlab runs as its own. This is not a public API. */

export { checkArgumentsOf, givenFlags } from '../cli/arguments.ts';
export type { CheckArguments } from '../cli/arguments.ts';
export { checkCommand } from '../cli/check.ts';
export type { Io, JsonOutput } from '../cli/io.ts';
export { toErrorOutput } from '../cli/errors.ts';
export { resolveInputs } from '../cli/load.ts';
export type { HistoryInput, LoadedFile } from '../cli/load.ts';
export { printError } from '../cli/reporter.ts';
