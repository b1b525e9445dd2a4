/** Shows the progress of a long test, so that a test runner's timeout does not hide its findings. */

import { realNow } from '../engine/real-calls.ts';
import type { Listener } from '../outcome/investigation.ts';
import type { ReportContext } from './finding.ts';
import { formatSummary } from './headline.ts';
import { describePairs, titleOf } from './verdict.ts';

/** The pause between two lines doubles up to `max`. */
const PAUSE_MS = { min: 5_000, max: 30_000 } as const;
/** A search that has lasted this long names its first finding, because test runners time out soon after. */
const FINDING_MS = 2_000;

export function createProgressPrinter(context: ReportContext, now = realNow): Listener {
  const print = (text: string): void => void process.stderr.write(`${titleOf(context)}: ${text}\n`);
  const startMs = now();
  let dueMs: number = PAUSE_MS.min;
  let hasNamedFinding = false;
  return {
    onRun(search, [finding]) {
      const elapsedMs = now() - startMs;
      if (finding !== undefined && !hasNamedFinding && elapsedMs > FINDING_MS) {
        hasNamedFinding = true;
        print(`found: ${formatSummary([finding], context.redact)}`);
      }
      if (elapsedMs < dueMs) return;
      dueMs = elapsedMs + Math.min(elapsedMs, PAUSE_MS.max);
      const { runs, runsMax, plan } = search.progress;
      const pairs = context.test.exhaustive ? '' : `, ${describePairs(plan)}`;
      print(
        `${runs}${context.test.runs !== undefined && runs < runsMax ? ` of ${runsMax}` : ''} runs after ${Math.round(elapsedMs / 1000)} s${pairs}`,
      );
    },
    onSlowStep(step, finding) {
      hasNamedFinding = true;
      const wait = step === 'replaying' ? ` for ${finding.run.skippedMs} ms of real time` : '';
      print(`checking a possible failure${wait}: ${formatSummary([finding], context.redact)}`);
    },
  };
}
