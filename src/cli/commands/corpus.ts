// `linlab corpus` lists the scenarios in a directory with the results that `run --record-status`
// recorded.

import { basename } from 'node:path';
import { describeStatus } from '../../report/report.ts';
import type { CorpusFolderOutput, StatusOutput } from '../../schemas/output.ts';
import { readStatus, summarizeCorpusStatus } from '../../runner/campaign/corpus-status.ts';
import { listCorpusFiles } from '../../runner/campaign/corpus.ts';
import type { Context } from '../io/context.ts';
import type { Io } from '../io/io.ts';
import { print, printJson } from '../io/io.ts';
import { loadSystem } from '../../runner/load/load-system.ts';

export interface CorpusFlags {
  readonly system?: string;
  readonly json?: true;
}

async function corpusOutput(
  io: Io,
  folder: string,
  systemFilter: string | undefined,
): Promise<CorpusFolderOutput> {
  const lines = await readStatus(io, folder);
  const systems =
    systemFilter === undefined
      ? [...new Set(lines.map(({ system }) => system))].sort()
      : [(await loadSystem(io, systemFilter)).name];
  const scenarios = listCorpusFiles(io, folder).map((scenario) => ({
    scenario,
    status: systems
      .map((system) => summarizeCorpusStatus(lines, scenario, system))
      .filter((status): status is StatusOutput => status !== null),
  }));
  return { format: 'linlab/corpus@1', folder, scenarios };
}

export async function corpusCommand(
  { io }: Context,
  folder: string,
  flags: CorpusFlags,
): Promise<void> {
  const output = await corpusOutput(io, folder, flags.system);
  if (flags.json === true) return printJson(io, output);
  for (const { scenario, status } of output.scenarios) {
    if (status.length === 0) print(io, `${basename(scenario)}: no status recorded`);
    for (const entry of status) {
      print(io, `${basename(scenario)} on ${entry.system}: ${describeStatus(entry)}`);
    }
  }
}
