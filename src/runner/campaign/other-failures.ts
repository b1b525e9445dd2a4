// Saves and loads the failures that a campaign found but did not shrink, in files such as
// `others/01-stale-read.json`.

import { resolve } from 'node:path';
import type { OtherFailure } from '../../lab/campaign/findings/finding.ts';
import { formatScenario, parseScenario } from '../../builtin/formats.ts';
import type { OtherFailureOutput } from '../../schemas/output.ts';
import { numberedName, readText, displayPath } from '../files.ts';
import { quoteArgument } from '../replay-command.ts';
import type { Workspace } from '../workspace.ts';
import { withoutOrigin } from '../../lab/run/signature.ts';
import { casePathOf } from './layout.ts';

const pathOf = (folder: string, { signature }: OtherFailure, index: number): string =>
  casePathOf(folder, 'others', `${numberedName(withoutOrigin(signature), index)}.json`);

/** Converts unshrunk failures to their JSON output form. */
export function otherFailureOutputs(
  io: Workspace,
  folder: string,
  others: readonly OtherFailure[],
): OtherFailureOutput[] {
  return others.map((other, index) => ({
    signature: other.signature,
    case: other.case,
    scenario: displayPath(io, resolve(io.cwd, pathOf(folder, other, index))),
  }));
}

/** Returns the path and content of each unshrunk failure's scenario file. */
export function otherFailureFiles(
  folder: string,
  others: readonly OtherFailure[],
): [string, string][] {
  return others.map((other, index) => [
    pathOf(folder, other, index),
    formatScenario(other.scenario),
  ]);
}

/** Loads an unshrunk failure from a campaign's output directory. Throws CliError or InputError. */
export async function loadOtherFailure(
  io: Workspace,
  folder: string,
  output: OtherFailureOutput,
): Promise<OtherFailure> {
  const path = casePathOf(folder, 'others', output.scenario);
  const scenario = parseScenario(await readText(io, path), path);
  return { signature: output.signature, case: output.case, scenario };
}

/**
 * Describes each unshrunk failure and gives the command that shrinks it. `systemArg` is the
 * original `--system` argument.
 */
export function describeOtherFailures(
  io: Pick<Workspace, 'command'>,
  others: readonly OtherFailureOutput[],
  systemArg: string,
): string[] {
  return others.flatMap(({ signature, case: index, scenario }) => [
    `also found, but not shrunk: ${signature}, in case ${index.toLocaleString('en')}`,
    `  ${io.command} shrink ${quoteArgument(scenario)} --system ${quoteArgument(systemArg)}`,
  ]);
}
