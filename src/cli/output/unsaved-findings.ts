// Prints the findings whose files could not be written, so that a full disk loses none.

import { formatScenario } from '../../builtin/formats.ts';
import type { FinishedCampaign } from '../../runner/campaign/campaign.ts';
import type { Io } from '../io/io.ts';
import { print, printStderr, colorsFor } from '../io/io.ts';

/** Prints each scenario that could not be saved, and then the write error. */
export function reportUnsavedFindings(
  io: Io,
  { folder, closeResult, output }: FinishedCampaign,
  isJson: boolean,
): void {
  const write = isJson ? printStderr : print;
  const { problem, lost } = closeResult;
  if (problem === null) return;
  for (const index of lost) {
    const finding = folder.findings[index];
    if (finding === undefined) continue;
    write(
      io,
      `${output.findings[index]?.scenario ?? ''} could not be written; its content follows:`,
    );
    // The scenario has placeholders, and would not replay after any further masking.
    write({ ...io, masksSecrets: false }, formatScenario(finding.scenario));
  }
  printStderr(io, `${colorsFor(io, io.stderr).red('linlab:')} ${problem.message}`);
}
