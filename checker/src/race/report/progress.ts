/** Shows the progress of a long test, so that a test runner's timeout does not hide its findings. */

import type { Clock } from '../engine/conditions.ts';
import type { Finding } from '../outcome/finding.ts';
import type { Listener } from '../outcome/investigation.ts';
import { newDamage } from '../outcome/signature.ts';
import type { ReportContext } from './finding.ts';
import { formatBriefly } from './finding.ts';
import { formatSummary } from './headline.ts';
import type { Saved } from './verdict.ts';
import { describePairs, titleOf } from './verdict.ts';

/** The pause between two lines doubles up to `max`. */
const PAUSE_MS = { min: 5_000, max: 30_000 } as const;
/** A search that has lasted this long names its unconfirmed failures, because test runners time out soon after. */
const SUSPICION_MS = 2_000;

interface Printer extends Listener {
  onFinding(findings: readonly Finding[], saved?: Saved | null): void;
}

export function createProgressPrinter(context: ReportContext, now: Clock): Printer {
  const print = (text: string): void => void process.stderr.write(`${titleOf(context)}: ${text}\n`);
  const startMs = now();
  let dueMs: number = PAUSE_MS.min;
  let suspicions: Finding[] = [];
  return {
    onFinding(findings, saved) {
      suspicions = suspicions.filter((each) => newDamage(findings, each).length > 0);
      const [finding] = findings.slice(-1);
      // The final report lists the other races with the same damage.
      if (finding === undefined || newDamage(findings.slice(0, -1), finding).length === 0) return;
      const text = saved?.isWritten
        ? `${formatSummary([finding])}\n  Saved in ${saved.file}`
        : formatBriefly(finding, context);
      print(`found: ${text}`);
    },
    onSuspicion: (finding) => void suspicions.push(finding),
    onRun(search) {
      const elapsedMs = now() - startMs;
      if (elapsedMs > SUSPICION_MS)
        for (const finding of suspicions.splice(0))
          print(`possibly ${formatBriefly(finding, context)}`);
      if (elapsedMs < dueMs) return;
      dueMs = elapsedMs + Math.min(elapsedMs, PAUSE_MS.max);
      const { runs, runsMax, plan } = search.progress;
      const pairs = context.test.exhaustive ? '' : `, ${describePairs(plan)}`;
      print(
        `${runs}${context.test.runs !== undefined && runs < runsMax ? ` of ${runsMax}` : ''} runs after ${Math.round(elapsedMs / 1000)} s${pairs}`,
      );
    },
    onSlowStep(step, finding) {
      const wait = step === 'replaying' ? ` for ${finding.run.skippedMs} ms of real time` : '';
      print(`checking a possible failure${wait}: ${formatBriefly(finding, context)}`);
    },
  };
}
