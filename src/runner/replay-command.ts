// Builds the shell command that replays a scenario, with a larger budget if it had no verdict.

import { printable } from 'linlab/porcupine/internal/text';
import { shellQuote } from '../base/shell.ts';
import type { ExhaustedBudget } from '../lab/run/check-run.ts';
import type { RunRecord } from '../lab/run/record.ts';
import { findSystem } from '../builtin/systems.ts';
import { isMaelstromCommand } from '../systems/maelstrom/load.ts';
import type { Workspace } from './workspace.ts';

/** The `--times` value suggested for a flaky scenario. */
const FLAKY_RUNS = 10;

/** The system and host that a scenario ran on, and whether its failure is flaky. */
type ReplayTarget = Pick<RunRecord, 'system' | 'host'> & { readonly isFlaky?: boolean };

/**
 * Builds the command that replays a saved failure. Adds `--system` unless the file's `expected`
 * block is enough to load the system. `systemArg` is the original `--system` argument, which a
 * user-defined system needs.
 */
export function formatReplayCommand(
  io: Pick<Workspace, 'command'>,
  path: string,
  { system, host, isFlaky = host === 'live' }: ReplayTarget,
  systemArg: string,
): string {
  // A scenario file names its system in the `expected` block. A flaky scenario has no such block,
  // so its command always needs `--system`.
  const isKnown = findSystem(system) !== undefined || isMaelstromCommand(system);
  const isSystemInFile = isKnown && !isFlaky;
  const systemFlag = isSystemInFile ? '' : formatSystemFlag(system, systemArg);
  const repeatFlags = isFlaky ? ` --host ${host} --times ${String(FLAKY_RUNS)}` : '';
  return `${io.command} replay ${quoteArgument(path)}${systemFlag}${repeatFlags}`;
}

export function formatSystemFlag(system: string, systemArg: string): string {
  return ` --system ${quoteArgument(findSystem(system) === undefined ? systemArg : system)}`;
}

/** Escapes unprintable characters with the `$'…'` quoting of bash and zsh. */
function quoteAnsiC(argument: string): string {
  const escaped = argument
    .replace(/[\\']/g, '\\$&')
    .replaceAll('\n', '\\n')
    .replaceAll('\t', '\\t');
  return `$'${printable(escaped.replaceAll('\r', '\\r'))}'`;
}

/** Quotes a command-line argument if a shell would otherwise split or interpret it. */
export function quoteArgument(argument: string): string {
  if (/[\n\t]/.test(argument) || printable(argument) !== argument) return quoteAnsiC(argument);
  return shellQuote(argument);
}

/**
 * Returns a higher limit on explored states, to suggest when the checker reached its limit without
 * a verdict.
 */
export const suggestedStateBudget = ({ statesMax }: Pick<ExhaustedBudget, 'statesMax'>): number =>
  statesMax * 10;

/**
 * Returns the flag that multiplies the exhausted limit by ten: either the run's step limit or the
 * checker's limit on explored states.
 */
export function formatLargerBudgetFlag(budget: {
  readonly statesMax: number;
  readonly stepsMax?: number;
}): string {
  const { statesMax, stepsMax } = budget;
  if (stepsMax !== undefined) return `--step-budget ${String(stepsMax * 10)}`;
  return `--check-budget ${String(suggestedStateBudget({ statesMax }))}`;
}

/**
 * Returns the exhausted budget that caused a run's `unknown` verdict, or null if no budget ran out.
 */
export function exhaustedBudgetOf({
  judgement,
  isCutShort,
  steps,
}: RunRecord): Parameters<typeof formatLargerBudgetFlag>[0] | null {
  if (judgement.verdict !== 'unknown') return null;
  if (judgement.gaveUp !== undefined) return judgement.gaveUp;
  return isCutShort === true ? { statesMax: 0, stepsMax: steps } : null;
}
