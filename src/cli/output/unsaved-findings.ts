// Prints the findings whose files could not be written, so that a full disk loses none.

import { formatScenario } from '../../builtin/formats.ts';
import type { FinishedCampaign } from '../../runner/campaign/campaign.ts';
import type { Io } from '../io/io.ts';
import { printStderr, colorsFor } from '../io/io.ts';

/**
 * Passes each scenario that could not be saved to `write`, then prints the write error to stderr.
 */
export function reportUnsavedFindings(
  io: Io,
  { folder, closeResult, output }: FinishedCampaign,
  write: (text: string) => void,
): void {
  const { problem, lost } = closeResult;
  if (problem === null) return;
  for (const index of lost) {
    const finding = folder.findings[index];
    if (finding === undefined) continue;
    write(`${output.findings[index]?.scenario ?? ''} could not be written; its content follows:`);
    write(formatScenario(finding.scenario));
  }
  printStderr(io, `${colorsFor(io, io.stderr).red('linlab:')} ${problem.message}`);
}
