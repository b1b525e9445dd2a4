// Builds the shell command that replays a scenario.

import type { RunRecord } from '../../lab/run/record.ts';
import { findSystem } from '../../builtin/systems.ts';
import { isMaelstromCommand } from '../../systems/maelstrom/load.ts';
import type { Io } from '../io/io.ts';
import { quoteArgument } from './format.ts';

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
  io: Pick<Io, 'command'>,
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
