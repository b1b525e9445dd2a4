// Saves, loads and describes the cases that the checker could not decide. Each case has a scenario,
// such as `unknown/case-17.json`, and a run record in `runs/`.

import { dirname, resolve } from 'node:path';
import { pluralize } from '../../base/numbers.ts';
import type { UnknownCase } from '../../lab/campaign/findings/unknown.ts';
import type { RunRecord } from '../../lab/run/record.ts';
import { formatScenario, parseScenario, parseRun } from '../../builtin/formats.ts';
import type { UndecidedCaseOutput } from '../../schemas/output.ts';
import { formatRun } from '../../schemas/run.ts';
import { readText, displayPath, writeText } from '../files.ts';
import { withCommit } from '../commit.ts';
import { isMaelstromCommand } from '../../systems/maelstrom/load.ts';
import {
  formatReplayCommand,
  formatSystemFlag,
  formatLargerBudgetFlag,
  quoteArgument,
  exhaustedBudgetOf,
} from '../replay-command.ts';
import { saveNodeFiles } from './node-files.ts';
import type { Workspace } from '../workspace.ts';
import { casePathOf, runPathOf } from './layout.ts';

/**
 * Returns the paths of a case's scenario and run record. Write the scenario first, because the
 * record can be regenerated from it.
 */
export function unknownFiles(folder: string, index: number): { scenario: string; run: string } {
  const scenario = casePathOf(folder, 'unknowns', `case-${String(index)}.json`);
  return { scenario, run: runPathOf(folder, scenario) };
}

/** Writes a case's files and returns the display path of its scenario. Throws CliError. */
export function saveUnknown(io: Workspace, folder: string, unknown: UnknownCase): string {
  const { scenario, run } = unknownFiles(folder, unknown.case);
  writeText(io, scenario, formatScenario(unknown.scenario));
  writeText(io, run, formatRun(withCommit(io, unknown.record)));
  saveNodeFiles(io, scenario, unknown.record);
  return displayPath(io, resolve(io.cwd, scenario));
}

/** Converts undecided cases to their JSON output form, sorted by case number. */
export function unknownOutputs(
  io: Workspace,
  folder: string,
  unknowns: readonly UnknownCase[],
): UndecidedCaseOutput[] {
  const sorted = [...unknowns].sort((left, right) => left.case - right.case);
  return sorted.map(({ case: index, record }) => {
    const { statesMax, stepsMax } = exhaustedBudgetOf(record) ?? { statesMax: 0 };
    return {
      case: index,
      why: record.judgement.explanation,
      scenario: displayPath(io, resolve(io.cwd, unknownFiles(folder, index).scenario)),
      statesMax,
      ...(stepsMax === undefined ? {} : { stepsMax }),
    };
  });
}

/** Loads an undecided case from a campaign's output directory. Throws CliError or InputError. */
export async function loadUnknownCase(
  io: Workspace,
  folder: string,
  output: UndecidedCaseOutput,
): Promise<UnknownCase> {
  const { scenario: path, run } = unknownFiles(folder, output.case);
  const scenario = parseScenario(await readText(io, path), path);
  return { case: output.case, scenario, record: parseRun(await readText(io, run), run) };
}

/**
 * Whether a case is undecided because a state or step budget ran out, as opposed to the run
 * providing too little information.
 */
const isBudgetExhausted = ({
  statesMax,
  stepsMax,
}: Pick<UndecidedCaseOutput, 'statesMax' | 'stepsMax'>): boolean =>
  statesMax > 0 || stepsMax !== undefined;

/**
 * Builds the command that retries an undecided case with a larger budget: `replay` for a
 * deterministic host, or `recheck` of the run record for the `live` host. `systemArg` is the
 * original `--system` argument.
 */
export function formatRetryCommand(
  io: Pick<Workspace, 'command'>,
  { scenario, ...limits }: UndecidedCaseOutput,
  target: Pick<RunRecord, 'system' | 'host'>,
  systemArg: string,
): string {
  // A Maelstrom node that ran in real time leaves a scenario that does not name its system.
  const systemFlag = isMaelstromCommand(target.system)
    ? formatSystemFlag(target.system, systemArg)
    : '';
  const replay = formatReplayCommand(io, scenario, target, systemArg) + systemFlag;
  // A larger budget helps only if the original budget ran out.
  if (!isBudgetExhausted(limits)) return replay;
  const budget = formatLargerBudgetFlag(limits);
  if (target.host !== 'live') return `${replay} ${budget}`;
  const run = runPathOf(dirname(dirname(scenario)), scenario);
  return `${io.command} recheck ${quoteArgument(run)} ${budget}`;
}

/** Maximum number of cases to print. Reports and JSON files list all saved cases. */
const PRINTED_CASES_MAX = 3;

/** Describes the first saved undecided cases, each with its reason and a retry command. */
export function describeUnknowns(
  io: Pick<Workspace, 'command'>,
  unknowns: readonly UndecidedCaseOutput[],
  total: number,
  target: Pick<RunRecord, 'system' | 'host'>,
  systemArg: string,
): string[] {
  if (unknowns.length === 0) return [];
  const folder = dirname(unknowns[0]?.scenario ?? '');
  const savedText =
    total > unknowns.length ? `the first ${String(unknowns.length)} saved` : 'saved';
  return [
    unknowns.some(isBudgetExhausted)
      ? `the checker could not decide ${pluralize(total, 'case')}, ${savedText} in ${folder}`
      : `${pluralize(total, 'case')} without a verdict, ${savedText} in ${folder}`,
    ...unknowns
      .slice(0, PRINTED_CASES_MAX)
      .flatMap((entry) => [
        `  case ${entry.case.toLocaleString('en')}: ${entry.why}`,
        `  ${formatRetryCommand(io, entry, target, systemArg)}`,
      ]),
  ];
}
