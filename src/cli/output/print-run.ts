// Prints runs and findings to the terminal.

import { pluralize } from '../../base/numbers.ts';
import { screenOf } from '../../builtin/reports.ts';
import { describeErrors } from '../../lab/campaign/findings/error-log.ts';
import type { Finding } from '../../lab/campaign/findings/finding.ts';
import type { RunRecord } from '../../lab/run/record.ts';
import type { ScreenOptions } from '../../report/outputs/screen.ts';
import { terminalWidth } from '../../runner/workspace.ts';
import type { Io } from '../io/io.ts';
import { colorsFor, print } from '../io/io.ts';
import { describeConfirmed, inTone, summarizeScenario } from './format.ts';

export function printRun(io: Io, record: RunRecord, options: ScreenOptions): void {
  const paint = inTone.bind(null, colorsFor(io, io.stdout));
  const width = terminalWidth(io.stdout, io.env);
  for (const line of screenOf(record, { width, paint, ...options })) print(io, line);
}

/** Prints the run of a finding, with how it was shrunk and confirmed. */
export function printFinding(io: Io, finding: Finding, options: ScreenOptions): void {
  const { record, original, shrinkRuns, shrunkToTheEnd, parting } = finding;
  const state = shrunkToTheEnd ? '' : `, not ${shrinkRuns === 0 ? '' : 'fully '}shrunk`;
  const shrinking = `Shrunk from ${summarizeScenario(original)} in ${pluralize(shrinkRuns, 'run')}.`;
  printRun(io, record, {
    ...options,
    remark: `${state}; ${describeConfirmed(finding)}`,
    notes: [...(options.notes ?? []), ...(shrinkRuns === 0 ? [] : [shrinking])],
    warnings: [
      ...(parting === null ? [] : [`the system is not deterministic: ${parting}`]),
      ...describeErrors(finding),
    ],
  });
}
