/** Turns an outcome into the error or the summary that the user reads. */

import { describeEvidence } from '../../internal/index.ts';
import type { Outcome } from '../outcome/decide.ts';
import type { Finding } from '../outcome/finding.ts';
import type { Observed } from '../outcome/investigation.ts';
import type { Unchecked } from '../outcome/unchecked.ts';
import { effectOf, hasEffect } from '../outcome/unchecked.ts';
import type { PlanProgress } from '../search/coverage.ts';
import type { RaceResult } from '../types.ts';
import { InconclusiveError, RaceError } from './errors.ts';
import type { FindingReport, ReportContext } from './finding.ts';
import { formatBriefly, isShortReplay, reportFinding } from './finding.ts';
import { abridge, formatSignature, formatSummary } from './headline.ts';
import { describeQuestion, describeQuestions } from './questions.ts';
import { describeReason, describeUnchecked } from './unchecked.ts';
import { maskSecrets } from '../../secrets/mask.ts';

export interface Conclusion extends ReportContext, Observed, Outcome<Finding> {
  readonly acceptedFile: string | null;
}

export const titleOf = ({ name }: ReportContext): string =>
  name === null ? 'race' : `race "${name}"`;

const plural = (count: number, noun: string): string => `${count} ${noun}${count === 1 ? '' : 's'}`;

export function describePairs({ finishedPairs, unfinishedPairs }: PlanProgress): string {
  const count = finishedPairs.length + unfinishedPairs.length;
  return count === 0
    ? 'no conflicting pairs'
    : `${finishedPairs.length} of ${plural(count, 'pair')} finished`;
}

const isQuestion = (each: Unchecked): boolean => hasEffect(each, 'question');

/** A search that has ended early cannot tell what it would have compared, but its differences stand. */
const isAboutDifference = (each: Unchecked): boolean => isQuestion(each) && Boolean(each.finding);

function describeFully(each: Unchecked, context: ReportContext): string {
  if (isQuestion(each)) return describeQuestion([each], context);
  const text = maskSecrets(describeUnchecked(each));
  return each.finding ? `${text}\n  ${formatBriefly(each.finding, context, true)}` : text;
}

/** Adds properties that are not enumerable, so that equality assertions ignore them. */
function withHidden<V extends object, H extends object>(visible: V, hidden: H): V & H {
  const result = { ...visible, ...hidden };
  for (const key of Object.keys(hidden)) Object.defineProperty(result, key, { enumerable: false });
  return result;
}

const listUnchecked = (conclusion: Conclusion): RaceResult['unchecked'] =>
  conclusion.unchecked.map((each) => {
    const entry = { code: each.code, message: describeFully(each, conclusion) };
    const isGap = conclusion.gaps.includes(each) && hasEffect(each, 'limit');
    return withHidden(entry, { effect: isGap ? 'gap' : effectOf(each) });
  });

/** Says which entries of the file of accepted findings need an update. */
const describeOutdated = ({ obsolete, unrelated, acceptedFile }: Conclusion): string[] =>
  [
    obsolete.length > 0 &&
      `No longer found: ${obsolete.map(formatSignature).join('; ')}. If fixed, remove from ${acceptedFile}.`,
    unrelated.length > 0 &&
      `Accepted by an entry for other methods: ${abridge(unrelated.map(formatSignature))}. To narrow the entries, delete ${acceptedFile} and accept again.`,
  ].filter((line) => line !== false);

/** Says why the list of findings may be incomplete. */
function describeOmissions(conclusion: Conclusion): string[] {
  const { unchecked, findings, progress, test } = conclusion;
  // The hints of such a finding explain why it has ended the search.
  const isExplained = findings.some(({ endsSearch }) => endsSearch);
  const lines = unchecked.flatMap((each) => {
    if (each.finding && !isQuestion(each))
      return `Not confirmed (${each.code}): ${formatSummary([each.finding])}`;
    if (each.code === 'aborted' && !isExplained)
      return `The search ended early: ${maskSecrets(describeReason(each))}`;
    return each.code === 'unexamined-failures'
      ? `Also failed, but not examined: ${maskSecrets(abridge(each.names ?? []))}.`
      : [];
  });
  // An error has no `unchecked` list, so its message gives the details.
  for (const text of describeQuestions(unchecked.filter(isAboutDifference), conclusion))
    lines.push(`Undecided: ${text}`);
  const { unfinishedPairs = [], untriedPairs = 0 } = progress?.plan ?? {};
  const isCutShort =
    untriedPairs > 0 ||
    (unfinishedPairs.length > 0 && Object.keys(test.calls).length > 1) ||
    unchecked.some(({ code }) => code === 'limit:time' || code === 'unexamined-failures');
  if (progress !== null && !isExplained && isCutShort)
    lines.push(
      `The search was partial, with ${describePairs(progress.plan)}. ${test.runs === undefined ? 'Set' : 'Raise'} \`runs\` to look for more findings.`,
    );
  return lines;
}

export interface Saved {
  readonly file: string;
  readonly isWritten: boolean;
}

/** `saved` is null if the test saves no failure. */
export function createRaceError(
  conclusion: Conclusion,
  reports: readonly FindingReport[],
  saved: Saved | null,
): RaceError {
  const [{ message = '', account = '', replay = null, isRepeatable = false } = {}, second] =
    reports;
  const refersToFile = saved?.isWritten === true && isRepeatable && !isShortReplay(replay);
  const worst = refersToFile ? `${account}\n\nTo reproduce, run this test again` : message;
  const list = reports.map(({ summary }, index) => `${index + 1}. ${summary}`).join('\n');
  const lines = [
    second === undefined
      ? worst
      : `${list}\n\nThe worst of these ${reports.length} findings:\n${worst}`,
  ];
  if (saved?.isWritten)
    lines[0] += `, or commit the saved failure: ${saved.file}\nview: npx porcupine-ts page ${saved.file}`;
  else if (saved !== null)
    lines.push(
      `The failure could not be saved to ${saved.file}. Set \`keep\` to a writable directory.`,
    );
  else if (second !== undefined)
    lines.push(
      "The error's `findings` property has the other reports. For a page with all of them, set `name` and `keep`.",
    );
  lines.push(...describeOmissions(conclusion), ...describeOutdated(conclusion));
  const hasRejection = reports.some(({ harm }) => harm === 'rejection');
  if (conclusion.acceptedFile !== null && !conclusion.findings.some(({ endsSearch }) => endsSearch))
    lines.push(
      `To accept known findings, run once with RACE_ACCEPT=1${hasRejection ? ' or RACE_ACCEPT=rejection' : ''}.`,
    );
  return new RaceError(
    lines.join('\n'),
    replay,
    reports.map(({ scene: _, isRepeatable: __, account: ___, ...finding }) => finding),
  );
}

export function createInconclusiveError(conclusion: Conclusion): InconclusiveError {
  const { gaps, unchecked, evidence } = conclusion;
  const isFatal = gaps.some((gap) => hasEffect(gap, 'fatal'));
  // A limit of a service or of the comparison is often the cause of a gap.
  const causes = unchecked.filter(
    (each) => hasEffect(each, 'limit') && !each.code.startsWith('limit:'),
  );
  const questions = unchecked.filter(isFatal ? isAboutDifference : isQuestion);
  const describe = (each: Unchecked): string => {
    const failure = each.finding ? `\n\n${reportFinding([each.finding], conclusion).message}` : '';
    return maskSecrets(describeUnchecked(each)) + failure;
  };
  const others = gaps.filter((each) => !isQuestion(each));
  // A question about a difference explains itself.
  const needsCauses = !isFatal && !gaps.every(isAboutDifference);
  const reasons = [
    ...others.map(describe),
    ...describeQuestions(questions, conclusion),
    ...(needsCauses ? causes.filter((each) => !gaps.includes(each)).map(describe) : []),
  ];
  // A question has a narrower answer than `allowInconclusive`.
  const suggestsAllowing = !isFatal && others.length > 0;
  return new InconclusiveError(reasons, evidence, listUnchecked(conclusion), suggestsAllowing);
}

export function reportAccepted(
  entries: readonly { readonly summary: string }[],
  file: string | null,
  context: ReportContext,
): void {
  if (file === null)
    return console.warn(
      'race: RACE_ACCEPT needs a file. Set `accepted`, or set `name` and do not disable `keep`.',
    );
  const lines = entries.map(({ summary }) => `  ${summary}\n`).join('');
  process.stderr.write(`${titleOf(context)}: added to ${file}, which you should commit:\n${lines}`);
}

const formatCode = ({ code, names = [] }: Unchecked): string =>
  names.length === 0 ? code : `${code} (${maskSecrets(abridge(names))})`;

function formatOpening(conclusion: Conclusion, runs: number): string {
  const { verdict, evidence } = conclusion;
  const opening =
    verdict === 'partial'
      ? 'partial search, no failure in'
      : verdict === 'allowed'
        ? 'inconclusive (allowed),'
        : 'passed,';
  return `${titleOf(conclusion)}: ${opening} ${plural(runs, 'run')}, ${describeEvidence(evidence)}`;
}

function formatPass(conclusion: Conclusion, runs: number): string {
  const { verdict, progress, unchecked, accepted, hasComparedData, test } = conclusion;
  const codes = unchecked.filter(
    (each) => !hasEffect(each, 'partial') && each.code !== 'never-succeeded',
  );
  const { neverSucceeded = [], neverWrote = [] } = conclusion.coverage ?? {};
  // Only the user can tell a reader from a method whose calls were all rejected.
  const idle =
    test.services === undefined ? [] : neverWrote.filter((each) => !neverSucceeded.includes(each));
  const parts = [
    progress !== null && !Array.isArray(test.exhaustive) && describePairs(progress.plan),
    verdict === 'partial' &&
      !test.thorough &&
      !test.exhaustive &&
      `${test.runs === undefined ? 'set' : 'raise'} \`runs\` to search further`,
    codes.some(({ code }) => code === 'shared-connection') &&
      'other orders need `instances` with separate connections',
    hasComparedData && 'written data compared',
    neverSucceeded.length > 0 && `never succeeded: ${neverSucceeded.join(', ')}`,
    idle.length > 0 && `never wrote: ${idle.join(', ')}`,
    accepted.length > 0 && plural(accepted.length, 'accepted finding'),
    codes.length > 0 && `result.unchecked: ${abridge(codes.map(formatCode))}`,
  ];
  const lines = [
    formatOpening(conclusion, runs),
    maskSecrets(parts.filter(Boolean).join('; ')),
    ...describeOutdated(conclusion),
  ];
  return `${lines.filter(Boolean).join('\n  ')}\n`;
}

/** Prints the summary of a test that does not reject, and returns its result. */
export function reportPass(conclusion: Conclusion): RaceResult {
  const { unchecked, evidence, coverage, progress, test } = conclusion;
  const { runs = test.replay === undefined ? 0 : 1, complete = false } = progress ?? {};
  process.stderr.write(formatPass(conclusion, runs));
  const limits = unchecked
    .filter((each) => hasEffect(each, 'limit'))
    .map((each) => maskSecrets(describeReason(each)));
  const { verdict: decided } = conclusion;
  const verdict: RaceResult['verdict'] =
    decided === 'passed' || decided === 'partial' ? decided : 'inconclusive';
  return withHidden(
    { runs, complete },
    { verdict, evidence, limits, coverage, unchecked: listUnchecked(conclusion) },
  );
}
