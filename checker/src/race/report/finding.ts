/** Builds the report of one finding: a headline, its cause, a sequence diagram and replay instructions. */

import type { SequenceDiagram } from '../../page/race-file.ts';
import { withMode } from '../engine/plan.ts';
import { serializePlan } from '../engine/replay-string.ts';
import type { AnyRaceOptions } from '../options.ts';
import type { Group } from '../outcome/decide.ts';
import type { Finding } from '../outcome/finding.ts';
import type { RaceFinding } from '../types.ts';
import { buildDiagram, formatDiagram } from './diagram.ts';
import { summarize } from './failure-summary.ts';
import { formatHeadline, formatSummary } from './headline.ts';
import { hintsFor } from './hints.ts';

export interface ReportContext {
  readonly test: AnyRaceOptions;
  readonly name: string | null;
  readonly seed: number;
  /** Removes the passwords of the services. */
  readonly redact: (text: string) => string;
}

export interface FindingReport extends Required<RaceFinding> {
  /** The diagram without folded statements. */
  readonly scene: SequenceDiagram;
  /** Whether a later execution of the test should replay the finding. */
  readonly isRepeatable: boolean;
}

/** Formats text as a single-quoted string literal that can be pasted into a test. */
const toStringLiteral = (text: string): string =>
  `'${text.replaceAll('\\', '\\\\').replaceAll("'", "\\'").replaceAll('\n', '\\n')}'`;

/** Returns null if the arguments cannot be serialized or contain a password. */
function replayOf({ run: { plan }, fault }: Finding, { redact }: ReportContext): string | null {
  const calls = JSON.stringify(serializePlan({ calls: plan.calls, last: plan.last, order: [] }));
  if (redact(calls) !== calls) return null;
  return serializePlan(fault.kind === 'data' ? withMode(plan, 'data') : plan);
}

function describeReplay(finding: Finding, context: ReportContext): string {
  const replay = replayOf(finding, context);
  return replay === null
    ? `To reproduce, add  seed: ${context.seed}  to this test (the call arguments cannot be saved)`
    : `To reproduce, add  replay: ${toStringLiteral(replay)}  to this test`;
}

/** Returns two lines: the summary, and how to reproduce the finding. */
export const formatBriefly = (finding: Finding, context: ReportContext): string =>
  `${formatSummary([finding], context.redact)}\n  ${describeReplay(finding, context)}`;

export function reportFinding(group: Group<Finding>, context: ReportContext): FindingReport {
  const [[finding, ...variants], { test, seed, redact }] = [group, context];
  const { run, harm, methods, runNumber } = finding;
  const headline = formatHeadline(finding);
  const parts = test.services && summarize(run, headline);
  const clean = ({ clients, rows }: SequenceDiagram): SequenceDiagram => ({
    clients,
    rows: rows.map((row) => ({ ...row, text: redact(row.text) })),
  });
  const scene = clean(parts?.full ?? buildDiagram(run));
  const isFolded = parts !== undefined && parts.short !== parts.full && test.replay === undefined;
  const origin = [
    runNumber !== null && `Found in run ${runNumber} of seed ${seed}.`,
    isFolded && 'A replay shows the folded requests.',
  ];
  const notes = [
    ...variants.map((each) => `Also: ${formatSummary([each], redact)}`),
    ...hintsFor(finding, headline, test),
    origin.filter(Boolean).join(' '),
  ];
  const replay = replayOf(finding, context);
  const paragraphs = [
    redact(headline),
    redact(parts?.cause ?? ''),
    formatDiagram(isFolded ? clean(parts.short) : scene),
    notes.filter(Boolean).join('\n'),
    describeReplay(finding, context),
  ];
  const message = paragraphs.filter(Boolean).join('\n\n');
  const isRepeatable = !finding.endsSearch || finding.caveats.includes('unrecoverable');
  return {
    harm,
    damage: finding.damage.map(redact),
    methods,
    summary: formatSummary(group, redact),
    message,
    replay,
    scene,
    isRepeatable,
  };
}
