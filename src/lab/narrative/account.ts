// The account of a run: its plan, its events, and the evidence for its failure. The
// terminal, test runners, CI files and reports all show this one account.

import { operationsOf } from 'linlab/porcupine';
import { escapeInvisible } from '../../base/escape-invisible.ts';
import { formatDuration, formatTime, pluralize } from '../../base/numbers.ts';
import { joinWithAnd } from '../faults/describe.ts';
import type { RunCheckResult } from '../run/check-run.ts';
import { RULE_PREFIX } from '../run/custom-violation.ts';
import type { LoggedError } from '../run/logged-errors.ts';
import type { StateTable } from '../run/observations.ts';
import { isSameSignature } from '../run/signature.ts';
import { reportedFailureOf, violatedMsOf } from '../run/violation-time.ts';
import { FIRST_PROBE_PROCESS, processStride } from '../scenario/size.ts';
import type { Evidence } from './cause.ts';
import { coverageOf, evidenceOf } from './cause.ts';
import type { Tally } from './departures.ts';
import { tallyOf } from './departures.ts';
import { describeNoise, describeOperation, showKey, showText } from './descriptions.ts';
import type { RunEvent, RunOperation } from './events.ts';
import type { Line } from './lines.ts';
import { describeOperationOutcome, formatEventLines } from './lines.ts';
import { clientName, nodeName, oneShotNodeOf, responderOf, startsWithName } from './names.ts';
import { analyzeRun } from './narrative.ts';
import type { NarratedRun } from './narrator.ts';
import { memberCounts } from './scenario-size.ts';
import { shortenNarrative, skipPrelude } from './shorten.ts';
import { summarizeVerdict } from './summary.ts';
import type { Quote } from './threads.ts';
import { quoteThreads } from './threads.ts';
import { splitExplanation } from './transactions.ts';

export interface Account {
  readonly tally: Tally;
  /** The result, with the values involved. */
  readonly gist: string;
  /** Further lines of the gist, such as the statements of transactions. */
  readonly details: readonly string[];
  /** The scenario's description or name, if it has either. */
  readonly about: string | null;
  /** Sentences that describe the nodes, clients and settings. */
  readonly setting: readonly string[];
  readonly story: readonly Line[];
  /** The operations that together violate the guarantee, if the story has many others. */
  readonly conflict: readonly string[];
  /** An order of operations that explains every result. Empty if there is none or it is too long. */
  readonly order: readonly string[];
  readonly evidence: readonly Evidence[];
  /** The lines that only one of two similar runs executed. They show no cause. */
  readonly coverage: readonly Evidence[];
  /** The states that violate an invariant. */
  readonly states: StateTable | null;
  readonly errors: readonly Quote[];
  /** The places at which the threads of real servers waited after a stall. */
  readonly threads: readonly Quote[];
}

/** A story of this many lines leaves room for the rest of an account on one screen. */
const STORY_LINES_MAX = 30;

/** A reader finds the conflict among this many operations without a list. */
const FEW_OPERATIONS = 6;

/** Capitalizes and punctuates a sentence. A leading client or replica name stays in lowercase. */
function toSentence(text: string): string {
  const punctuation = /[.!?…]$/.test(text) ? '' : '.';
  if (startsWithName(text)) return text + punctuation;
  return text.slice(0, 1).toUpperCase() + text.slice(1) + punctuation;
}

/** Describes any custom cluster and client settings in at most one sentence. */
function describeSettings(record: NarratedRun): string[] {
  const { scenario, plugin } = record;
  const parts = plugin.describeSettings?.(scenario) ?? [];
  const pipelineDepth = Math.max(1, ...scenario.clients.map(({ pipeline }) => pipeline ?? 1));
  if (pipelineDepth > 1)
    parts.push(`clients have up to ${pluralize(pipelineDepth, 'operation')} in flight at once`);
  const routes = Array.from({ length: processStride(scenario.clients) }, (_, process) => {
    const node = oneShotNodeOf(record, process);
    return node === null ? [] : `c${String(process)} to ${node}`;
  }).flat();
  if (routes.length > 0)
    parts.push(
      `requests from ${joinWithAnd(routes)} are sent once, and wait for no earlier response`,
    );
  return parts.length === 0 ? [] : [toSentence(parts.join('; '))];
}

/** Describes the liveness requirement, unless the run failed for a different reason. */
function describeLivenessCheck({ scenario, judgement }: NarratedRun): string[] {
  const { progressWithinMs, progressBy } = scenario;
  const hasSafetyViolation = judgement.verdict === 'violation' && judgement.anomaly !== 'liveness';
  if (progressWithinMs === null || hasSafetyViolation) return [];
  const healingText =
    progressBy === 'quorum'
      ? 'a quorum is healed and isolated from the other replicas,'
      : 'all faults are healed,';
  const within = `${String(progressWithinMs)} ms`;
  return [
    `After the last response, ${healingText} and every client must be served again within ${within}.`,
  ];
}

/** Matches the prefixes of background clients, of episodes and of keys that are written once. */
const KEY_PREFIX = /^(?:[ke]?\d+-)+(?=\D)/;

/** Explains the first key of a generated case's story that the user's definition seems not to have. */
function describeKeyPrefix(record: NarratedRun, story: readonly Line[]): string[] {
  if (record.scenario.provenance === undefined || record.nodeNames === undefined) return [];
  const { operations } = analyzeRun(record);
  const key = story
    .map(({ operation = -1 }) => operations[operation]?.input.key)
    .find((each) => typeof each === 'string' && KEY_PREFIX.test(each));
  if (typeof key !== 'string') return [];
  const drawn = showKey(key.replace(KEY_PREFIX, ''));
  return [`linlab adds prefixes to get more keys, so ${showKey(key)} and ${drawn} are unrelated.`];
}

function describeSetup(record: NarratedRun, story: readonly Line[]): string[] {
  const { system, host, scenario, plugin } = record;
  const members = joinWithAnd(memberCounts(scenario, plugin.naming));
  const noise =
    scenario.noise && `; ${describeNoise(scenario.noise, plugin.traceEvents !== undefined)}`;
  const finalReader = story.find(({ process = 0 }) => process >= FIRST_PROBE_PROCESS)?.process;
  return [
    `${system} on ${host}: ${members}${noise ?? ''}.`,
    ...describeSettings(record),
    ...(scenario.quietMs
      ? [`The final checks start ${formatDuration(scenario.quietMs)} after the end of all faults.`]
      : []),
    ...describeLivenessCheck(record),
    ...(finalReader === undefined
      ? []
      : [`${clientName(record, finalReader)} makes a final read, after all faults.`]),
    ...describeKeyPrefix(record, story),
  ];
}

function describeConflictingOperation(record: NarratedRun, operation: RunOperation): string {
  const { process, input, invokeIndex, completeIndex } = operation;
  const from = record.history[invokeIndex]?.time ?? 0;
  const until = completeIndex === null ? null : record.history[completeIndex]?.time;
  const when = until === null ? `from ${formatTime(from)}` : formatTime(from, until);
  const responder = responderOf(record, invokeIndex);
  const client = clientName(record, process) + (responder === null ? '' : ` at ${responder}`);
  return `${client}: ${describeOperation(record.plugin, input)} → ${describeOperationOutcome(record, operation)} (${when})`;
}

/** Linearizations with more operations than this are too long to be helpful and are not shown. */
const WITNESS_MAX = 8;

function describeWitness({ witness }: RunCheckResult, record: NarratedRun): string[] {
  if (witness === null || witness.length === 0 || witness.length > WITNESS_MAX) return [];
  const operations = operationsOf(record.history);
  const names = witness.flatMap((index) => {
    const operation = operations[index];
    if (operation === undefined) return [];
    return [
      `${describeOperation(record.plugin, operation.input)} (${clientName(record, operation.process)})`,
    ];
  });
  return [`A valid order of operations: ${names.join(', ')}.`];
}

/**
 * Returns the scenario's description, with a caveat if it was written for a run with a different
 * result.
 */
function scenarioDescription({ scenario, judgement }: NarratedRun): string | null {
  const { expected, name, about = name } = scenario;
  if (about === undefined) return null;
  const description = toSentence(about);
  if (expected === undefined) return description;
  const { system, verdict, signature } = expected;
  if (verdict === judgement.verdict && isSameSignature(signature, judgement.signature))
    return description;
  const expectedResult = signature === null ? verdict : `${verdict}, ${signature}`;
  return `This description is from a run on ${system} with a different result (${expectedResult}): ${description}`;
}

/** After a wrong response, the rejection of an earlier operation stays, because a read may have seen its value. */
function eventsUntilViolation(record: NarratedRun, events: readonly RunEvent[]): RunEvent[] {
  const untilMs = violatedMsOf(record);
  const hasConflict = record.judgement.core.length > 0;
  const begun = new Set(
    events.flatMap((event) =>
      hasConflict && event.kind === 'ask' && event.atMs <= untilMs ? event.operation : [],
    ),
  );
  return events.filter(
    (event) =>
      event.atMs <= untilMs ||
      (event.kind === 'end' && event.operation.outcome === 'fail' && begun.has(event.operation)),
  );
}

/** A failure with evidence keeps only the final reads that are in conflict, and starts at its first value. */
function storyOf(record: NarratedRun, linesMax: number): readonly Line[] {
  const { cause, judgement } = record;
  const { core, events } = analyzeRun(record);
  const isRelevant = (event: RunEvent): boolean =>
    event.kind === 'other' ||
    event.operation.process < FIRST_PROBE_PROCESS ||
    core.includes(event.operation);
  const earlier = eventsUntilViolation(record, events);
  const shown = cause === undefined || core.length === 0 ? earlier : earlier.filter(isRelevant);
  // A rule fails at the end of the run, so the work after its operations is part of the story.
  const isRule = judgement.anomaly?.startsWith(RULE_PREFIX) === true;
  const lines = formatEventLines(record, shown, new Set(core)).map((line) =>
    isRule ? { ...line, isFailure: false } : line,
  );
  const isAboutValues = ({ text, isFailure }: Line): boolean =>
    isFailure || (cause?.values.some((value) => text.includes(showText(value))) ?? true);
  return shortenNarrative(skipPrelude(lines, isAboutValues), linesMax);
}

function quoteError(record: NarratedRun, { replica, atMs, count, lines }: LoggedError): Quote {
  const when = count === 1 ? 'at' : `${count.toLocaleString('en')} times, first at`;
  return {
    caption: `${nodeName(record, replica)} logged this error ${when} ${formatTime(atMs)}`,
    lines: lines.map(escapeInvisible),
  };
}

/** A cluster may keep its data in memory on purpose, so a loss in an outage names the option for that. */
function adviseOnOutage({
  judgement,
  scenario,
  nodeNames = [],
  faultPeriods = [],
}: NarratedRun): string {
  const servers = [...nodeNames.keys()].filter((node) => /^n\d+$/.test(nodeNames[node] ?? ''));
  const crashed = faultPeriods.flatMap(({ fault, replica }) =>
    scenario.faults[fault]?.kind === 'crash' ? [replica] : [],
  );
  const isOutage = servers.length > 1 && servers.every((node) => crashed.includes(node));
  return isOutage && judgement.anomaly?.startsWith('lost') === true
    ? ' All nodes had crashed. If they keep their data in memory on purpose, lower `nodesDownMax`.'
    : '';
}

/** Events beyond `linesMax` lines of the story are replaced with a count. */
export function accountOf(record: NarratedRun, linesMax = STORY_LINES_MAX): Account {
  const { judgement } = record;
  const { core } = analyzeRun(record);
  const tally = tallyOf(record);
  const story = storyOf(record, linesMax);
  const failure = reportedFailureOf(record);
  const listed = tally.operations.done > FEW_OPERATIONS ? core : [];
  return {
    tally,
    gist: summarizeVerdict(record) + adviseOnOutage(record),
    details: splitExplanation(judgement).slice(1),
    about: scenarioDescription(record),
    setting: describeSetup(record, story),
    story,
    conflict: listed.map((operation) => describeConflictingOperation(record, operation)),
    order: describeWitness(judgement, record),
    evidence: evidenceOf(record),
    coverage: coverageOf(record),
    states: (failure?.kind === 'invariant' && failure.states) || null,
    errors: (record.loggedErrors ?? []).map((error) => quoteError(record, error)),
    threads: quoteThreads(record),
  };
}
