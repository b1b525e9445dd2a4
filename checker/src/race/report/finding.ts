/** Builds the report of one finding: a headline, its cause, a sequence diagram and replay instructions. */

import type { SequenceDiagram } from '../../page/race-file.ts';
import { withMode } from '../engine/plan.ts';
import { serializePlan } from '../engine/replay-string.ts';
import type { AnyRaceOptions } from '../options.ts';
import type { Group } from '../outcome/decide.ts';
import type { Finding } from '../outcome/finding.ts';
import type { ServiceSettings } from '../services/options.ts';
import { mayHaveLeaked } from '../services/shared-clients.ts';
import type { RaceFinding } from '../types.ts';
import { buildDiagram, formatDiagram } from './diagram.ts';
import { summarize } from './failure-summary.ts';
import { formatHeadline, formatSummary, listRaces } from './headline.ts';
import { hintsFor } from './hints.ts';
import { createAbbreviator } from './tokens.ts';
import { maskKnownSecrets, maskSecrets } from '../../secrets/mask.ts';
import { hasUrlPassword } from '../../secrets/recognize.ts';

export interface ReportContext {
  readonly test: AnyRaceOptions;
  readonly name: string | null;
  readonly seed: number;
  readonly services: readonly ServiceSettings[];
}

export interface FindingReport extends Required<RaceFinding> {
  /** The message without its replay instructions. */
  readonly account: string;
  /** The diagram without folded statements. */
  readonly scene: SequenceDiagram;
  /** Whether a later execution of the test should replay the finding. */
  readonly isRepeatable: boolean;
}

/** A longer replay string is printed only in a final report that no file holds. */
const REPLAY_LENGTH_MAX = 160;

export const isShortReplay = (replay: string | null): boolean =>
  (replay ?? '').length <= REPLAY_LENGTH_MAX;

/** Formats text as a single-quoted string literal that can be pasted into a test. */
export const toStringLiteral = (text: string): string =>
  `'${text.replaceAll('\\', '\\\\').replaceAll("'", "\\'").replaceAll('\n', '\\n')}'`;

/** Returns null if the arguments cannot be serialized or contain a secret that a replay could not restore. */
function replayOf({ run, fault, caveats }: Finding, { services }: ReportContext): string | null {
  const { plan } = run;
  const calls = serializePlan({ calls: plan.calls, last: plan.last, order: [] }) ?? '';
  if (maskKnownSecrets(calls) !== calls || (services.length > 0 && hasUrlPassword(calls)))
    return null;
  // Earlier runs may have taken most connections of the pool for which a call waits.
  const mayAddUp =
    caveats.includes('broken-client') || (caveats.includes('unrecoverable') && mayHaveLeaked(run));
  if (mayAddUp) return serializePlan(withMode(plan, 'reuse'));
  return serializePlan(fault.kind === 'data' ? withMode(plan, 'data') : plan);
}

function describeReplay(finding: Finding, context: ReportContext): string {
  const replay = replayOf(finding, context);
  return replay === null
    ? `To reproduce, add  seed: ${context.seed}  to this test (the call arguments cannot be saved)`
    : `To reproduce, add  replay: ${toStringLiteral(replay)}  to this test`;
}

/** Returns the summary, and a second line with the replay string unless that is too long. */
export function formatBriefly(
  finding: Finding,
  context: ReportContext,
  withLongReplay = false,
): string {
  const summary = formatSummary([finding]);
  return withLongReplay || isShortReplay(replayOf(finding, context))
    ? `${summary}\n  ${describeReplay(finding, context)}`
    : summary;
}

const mapTexts = (
  { clients, rows }: SequenceDiagram,
  map: (text: string) => string,
): SequenceDiagram => ({
  clients,
  rows: rows.map((row) => ({ ...row, text: map(row.text) })),
});

export function reportFinding(group: Group<Finding>, context: ReportContext): FindingReport {
  const [finding, ...variants] = group;
  const { test, seed } = context;
  const { run, harm, methods, runNumber } = finding;
  const headline = formatHeadline(finding);
  const parts = test.services && summarize(run, headline);
  const abbreviate = parts && test.replay === undefined ? createAbbreviator() : String;
  const shown = (text: string): string => abbreviate(maskSecrets(text));
  const scene = mapTexts(parts?.full ?? buildDiagram(run), maskSecrets);
  const isFolded = parts !== undefined && parts.short !== parts.full && test.replay === undefined;
  const origin = [
    runNumber !== null && `Found in run ${runNumber} of seed ${seed}.`,
    isFolded && 'A replay shows the folded requests.',
  ];
  const notes = [
    variants.length > 0 && `Also found in ${listRaces(variants)}.`,
    ...hintsFor(finding, headline, test),
    origin.filter(Boolean).join(' '),
  ];
  const replay = replayOf(finding, context);
  const paragraphs = [
    shown(headline),
    shown(parts?.cause ?? ''),
    formatDiagram(mapTexts(isFolded ? parts.short : scene, shown)),
    maskSecrets(notes.filter(Boolean).join('\n')),
  ];
  const account = paragraphs.filter(Boolean).join('\n\n');
  const isRepeatable =
    !finding.endsSearch ||
    finding.caveats.some((caveat) => caveat === 'unrecoverable' || caveat === 'broken-client');
  return {
    harm,
    damage: finding.damage.map(maskSecrets),
    methods,
    summary: formatSummary(group),
    message: `${account}\n\n${describeReplay(finding, context)}`,
    account,
    replay,
    scene,
    isRepeatable,
  };
}
