// Prints the account of a run as text, in the order of a test runner: the verdict, the steps that
// led there, the code, and the commands. Every command, CI file and error uses this printer.

import { wrapText } from '../../base/wrap-text.ts';
import type { Account } from '../../lab/narrative/account.ts';
import { accountOf } from '../../lab/narrative/account.ts';
import type { Evidence } from '../../lab/narrative/cause.ts';
import { describeTally } from '../../lab/narrative/departures.ts';
import { withStoryNames } from '../../lab/narrative/names.ts';
import type { NarratedRun } from '../../lab/narrative/narrator.ts';
import type { Cause } from '../../lab/run/cause.ts';
import { splitPlace } from '../../lab/run/cause.ts';
import type { Verdict } from '../../lab/run/check-run.ts';
import { verdictLabel } from '../../lab/run/check-run.ts';
import type { GuaranteeResult } from '../../lab/run/guarantees.ts';
import type { RunRecord } from '../../lab/run/record.ts';
import { formatSummarySentence, introduceAnomaly, VERDICT_SYMBOLS } from '../verdict.ts';
import { formatStates } from './states-text.ts';
import { escapeInvisible } from '../view/format.ts';

export interface ScreenOptions {
  /** The columns of the terminal. Default: no limit. */
  readonly width?: number | undefined;
  /** Colors a line in the tone of a verdict. Default: no colors. */
  readonly paint?: (tone: Verdict, line: string) => string;
  /** The limit on the lines of the story. Default: `30`. */
  readonly linesMax?: number | undefined;
  /** Default: `true`. */
  readonly hasVerdict?: boolean;
  /** Follows the size of the run in the headline, such as `; replays exactly`. */
  readonly remark?: string;
  /** Further evidence, in sentences. */
  readonly notes?: readonly string[];
  readonly warnings?: readonly string[];
  /** Commands and paths, each on one line so that it can be copied. */
  readonly commands?: readonly (readonly [label: string, text: string])[];
}

const INDENT = '  ';

type Block = (prefix: string, text: string, tone?: Verdict) => string[];

const GUARANTEE_LABELS = { holds: 'holds', violation: 'is violated', unknown: 'is undecided' };

/** Returns the mark and the sentence for the result of one guarantee. */
export const describeGuarantee = ({
  guarantee,
  verdict,
  explanation,
}: Omit<GuaranteeResult, 'core'>): string =>
  `${VERDICT_SYMBOLS[verdict]} ${guarantee} ${GUARANTEE_LABELS[verdict]}${verdict === 'holds' ? '' : `: ${explanation}`}`;

function verdictLines(
  record: NarratedRun,
  account: Account,
  remark: string,
  width: number,
  block: Block,
): string[] {
  const { verdict, anomaly, guarantees = [] } = record.judgement;
  const label = verdictLabel(verdict, record.property) + (anomaly === null ? '' : `: ${anomaly}`);
  // The gist already explains the violation of a single guarantee.
  const results = verdict === 'violation' && guarantees.length === 1 ? [] : guarantees;
  const introduction = verdict === 'violation' ? introduceAnomaly(anomaly ?? '') : '';
  return [
    ...block(
      `${VERDICT_SYMBOLS[verdict]} `,
      `${label} (${describeTally(account.tally)}${remark})`,
      verdict,
    ),
    ...block(INDENT, formatSummarySentence(introduction + account.gist)),
    ...account.details.map((line) => INDENT + line),
    ...(account.states ? formatStates(account.states, width - INDENT.length) : []).map(
      (line) => line && INDENT + line,
    ),
    ...results.flatMap((result) =>
      block(INDENT, withStoryNames(record, describeGuarantee(result)), result.verdict),
    ),
  ];
}

function storyLines({ about, setting, story, conflict, order }: Account, block: Block): string[] {
  const width = Math.max(0, ...story.map(({ when }) => when.length));
  return [
    ...(about === null ? [] : block(INDENT, about)),
    ...block(INDENT, setting.join(' ')),
    ...story.flatMap(({ when, text, isFailure }) => {
      const prefix = `${INDENT}${when.padStart(width)}  ${/^ */.exec(text)?.[0] ?? ''}`;
      return block(prefix, text.trimStart(), isFailure && when !== '' ? 'violation' : undefined);
    }),
    ...(conflict.length === 0 ? [] : [`${INDENT}Conflicting operations:`]),
    ...conflict.flatMap((line) => block(INDENT + INDENT, line)),
    ...order.flatMap((line) => block(INDENT, line)),
  ];
}

/** Shows the places that are in the same file as the first, each between its neighbors. */
function frameLines({ source }: Cause, places: readonly string[], width: number): string[] {
  const [file] = splitPlace(places[0] ?? '');
  const marked = places.map(splitPlace).flatMap(([other, line]) => (other === file ? line : []));
  const textOf = (line: number): string =>
    source[`${file}:${String(line)}`]?.replaceAll('\t', '  ').trimEnd() ?? '';
  const lines = [...new Set(marked.flatMap((line) => [line - 1, line, line + 1]))]
    .filter((line) => textOf(line) !== '')
    .sort((left, right) => left - right);
  const margin = Math.min(...lines.map((line) => textOf(line).search(/\S/)));
  const digits = String(lines.at(-1)).length;
  return lines.map((line) => {
    const gutter = `${marked.includes(line) ? '>' : ' '} ${String(line).padStart(digits)} | `;
    const text = INDENT + gutter + escapeInvisible(textOf(line).slice(margin));
    return text.length > width ? `${text.slice(0, width - 1)}…` : text;
  });
}

/** The first fact that points at source gets a code frame. */
function evidenceLines(
  { cause }: NarratedRun,
  evidence: readonly Evidence[],
  width: number,
  block: Block,
): string[] {
  const framed = evidence.find(({ places }) => places.length > 0);
  return evidence.flatMap((fact) => [
    ...block(INDENT, `${fact.label}: ${fact.text}`),
    ...(cause && fact === framed ? frameLines(cause, fact.places, width) : []),
  ]);
}

const commandLines = ({ commands = [] }: ScreenOptions): string[] =>
  commands.map(([label, text]) => `${label}: ${text}`);

/** Prints only the checker's result and the commands, for a run whose account threw `error`. */
export function formatBareScreen(
  { judgement, property }: RunRecord,
  error: unknown,
  options: ScreenOptions = {},
): string[] {
  const { verdict, anomaly, explanation } = judgement;
  const label = verdictLabel(verdict, property) + (anomaly === null ? '' : `: ${anomaly}`);
  const omission = `omitted the story after an exception: ${String(error)}`;
  return [
    `${VERDICT_SYMBOLS[verdict]} ${label}`,
    ...[explanation, omission, ...(options.warnings ?? [])].map((line) => INDENT + line),
    ...commandLines(options),
  ];
}

export function formatScreen(record: NarratedRun, options: ScreenOptions = {}): string[] {
  const { width = Infinity, paint, hasVerdict = true, remark = '' } = options;
  const { notes = [], warnings = [] } = options;
  const account = accountOf(record, options.linesMax);
  const block: Block = (prefix, text, tone) =>
    wrapText(prefix, text, width).map((line) => (tone && paint ? paint(tone, line) : line));
  const sections = [
    hasVerdict ? verdictLines(record, account, remark, width, block) : [],
    storyLines(account, block),
    ...[account.errors, account.threads].map((quotes) =>
      quotes.flatMap(({ caption, lines }) => [
        ...block(INDENT, caption + (lines.length > 0 ? ':' : '')),
        ...lines.map((line) => INDENT + INDENT + line),
      ]),
    ),
    [
      ...(hasVerdict ? evidenceLines(record, account.evidence, width, block) : []),
      ...notes.flatMap((note) => block(INDENT, note)),
      ...warnings.flatMap((warning) => block(INDENT, warning, 'unknown')),
    ],
    commandLines(options),
  ];
  return sections
    .filter((lines) => lines.length > 0)
    .flatMap((lines, nth) => (nth === 0 ? lines : ['', ...lines]));
}
