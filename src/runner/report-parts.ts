// Collects the data that a run's report needs in addition to the run record: the replay command,
// the replica states, and a comparison run on unmodified kvpaxos.

import type { RunRecord } from '../lab/run/record.ts';
import type { SystemUnderTest } from '../lab/run/system.ts';
import { LINEARIZABLE } from '../lab/scenario/guarantee.ts';
import { MODULE_PLACEHOLDER } from '../report/module-placeholder.ts';
import { DEFAULT_SYSTEM } from '../builtin/systems.ts';
import { guaranteesFor } from '../lab/replay/execute.ts';
import { formatReplayCommand, formatSystemFlag } from './replay-command.ts';
import { VERSION } from './version.ts';
import { replayDetails, withPlugin } from '../builtin/reports.ts';
import type { ReportedFinding } from '../report/campaign/summary.ts';
import type { Workspace } from './workspace.ts';
import { warnOfOmission } from './workspace.ts';

export { MODULE_PLACEHOLDER };

/**
 * Builds the replay command for any run, adding a flag for each setting that the scenario file
 * omits or sets differently.
 */
export function replayCommandForRun(
  io: Pick<Workspace, 'command'>,
  path: string,
  record: RunRecord,
  systemArg: string,
  statesMax: number | undefined,
): string {
  const { system, host, scenario, judgement } = record;
  const { system: expected = DEFAULT_SYSTEM } = scenario.expected ?? {};
  const line = formatReplayCommand(io, path, record, systemArg);
  const systemFlag =
    expected === system || line.includes(' --system ') ? '' : formatSystemFlag(system, systemArg);
  const checkedGuarantees = judgement.guarantees?.map(({ guarantee }) => guarantee) ?? LINEARIZABLE;
  const matchesScenario = checkedGuarantees.join() === guaranteesFor(scenario).join();
  const guarantees = matchesScenario ? '' : ` --guarantee ${checkedGuarantees.join(',')}`;
  const budget =
    statesMax === undefined || host === 'live' ? '' : ` --check-budget ${String(statesMax)}`;
  return `${line}${systemFlag}${guarantees}${budget}`;
}

/**
 * Builds the report data for one run.
 *
 * @param path The path of the scenario file.
 * @param systemArg The original `--system` argument.
 * @param loaded The loaded system. Pass a user-defined system explicitly, because it cannot be
 * looked up by name.
 * @param statesMax The checker's state limit, if the user set one.
 */
export function findingReport(
  io: Pick<Workspace, 'command' | 'stderr'>,
  record: RunRecord,
  path: string,
  systemArg: string,
  loaded?: SystemUnderTest,
  statesMax?: number,
): ReportedFinding {
  const command = replayCommandForRun(io, path, record, systemArg, statesMax);
  const report = { record: withPlugin(record), extra: { command, version: VERSION } };
  try {
    return { ...report, extra: { ...report.extra, ...replayDetails(record, loaded) } };
  } catch (error) {
    warnOfOmission(io, `the states and the comparison run of ${path}`, error);
    return report;
  }
}
