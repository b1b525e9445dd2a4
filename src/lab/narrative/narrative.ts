// Builds the narrative of a run: its setup, its events in virtual-time order, and its verdict. A
// reader should be able to follow it in under a minute.

import { operationsOf } from 'linlab/porcupine';
import type { RunCheckResult } from '../run/check-run.ts';
import type { NarratedRun } from './narrator.ts';
import { FIRST_PROBE_PROCESS, processStride } from '../scenario/size.ts';
import { summarizeVerdict, wrongKvResponse } from './summary.ts';
import { splitExplanation } from './transactions.ts';
import type { Line } from './lines.ts';
import { formatEventLines, DETAIL_INDENT, describeOperationOutcome } from './lines.ts';
import type { RunEvent, RunOperation } from './events.ts';
import { pairedOperationsOf } from './events.ts';
import { scenarioCounts } from './scenario-size.ts';
import { shortenNarrative } from './shorten.ts';
import { eventsFromHistory } from './untraced.ts';
import { clientName, responderOf, startsWithName, oneShotNodeOf } from './names.ts';
import { joinWithAnd } from '../faults/describe.ts';
import { describeNoise, describeOperation } from './descriptions.ts';
import { verdictLabel } from '../run/check-run.ts';
import { formatTime, pluralize } from '../../base/numbers.ts';
import { causeLines, stepEvents } from './cause.ts';
import { RULE_PREFIX } from '../run/custom-violation.ts';
import { isSameSignature } from '../run/signature.ts';
import { withDepartures } from './departures.ts';

/** The default limit on the number of event lines in a narrative. */
const NARRATIVE_LINES_MAX = 60;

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

/** Explains the names of the clients that linlab adds for the final reads, if the run has any. */
function describeFinalReaders(record: NarratedRun): string[] {
  if (record.history.every(({ process }) => process < FIRST_PROBE_PROCESS)) return [];
  return [
    `After all faults have ended, clients such as ${clientName(record, FIRST_PROBE_PROCESS)} make the final reads, one at each node.`,
  ];
}

function describeSetup(record: NarratedRun): string[] {
  const { system, host, scenario } = record;
  const counts = joinWithAnd(scenarioCounts(scenario, record.plugin.naming));
  const noise = describeNoise(scenario.noise, record.plugin.traceEvents !== undefined);
  const summary = `${system} on ${host}: ${counts}; ${noise}.`;
  return [
    summary,
    ...describeSettings(record),
    ...describeLivenessCheck(record),
    ...describeFinalReaders(record),
  ];
}

/**
 * Returns the operations that together violate linearizability. The checker's indexes do not count
 * failed operations, so those are filtered out first.
 */
function coreOf(record: NarratedRun, operations: readonly RunOperation[]): RunOperation[] {
  const effective = operations.filter(({ outcome }) => outcome !== 'fail');
  return record.judgement.core.flatMap((index) => effective[index] ?? []);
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

/** An event in a narrative, with the detail lines that explain it. */
export interface NarrativeEvent {
  /**
   * A time or time range, or `injected` for an override whose time is unknown. Empty for a
   * placeholder that replaces omitted lines.
   */
  readonly when: string;
  readonly text: string;
  readonly more: readonly string[];
}

export interface Narrative {
  /** The scenario's description or name, if it has either. */
  readonly about: string | null;
  /** Sentences that describe the replicas, clients and settings. */
  readonly setting: readonly string[];
  readonly events: readonly NarrativeEvent[];
  /** The operations that together violate linearizability, one per line. */
  readonly conflict: readonly string[];
  /**
   * An order of operations that explains every result. Empty if there is none or it is too long to
   * show.
   */
  readonly order: readonly string[];
}

/** Groups lines into events. An indented line without a time is a detail of the preceding event. */
function eventsOf(lines: readonly Line[]): NarrativeEvent[] {
  const events: (NarrativeEvent & { more: string[] })[] = [];
  for (const { when, text } of lines) {
    const before = events.at(-1);
    if (when === '' && text.startsWith(DETAIL_INDENT) && before !== undefined)
      before.more.push(text.slice(DETAIL_INDENT.length));
    else events.push({ when, text, more: [] });
  }
  return events;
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

/** The operations and events extracted from a run. */
interface RunAnalysis {
  readonly operations: readonly RunOperation[];
  /** The operations that together violate linearizability. */
  readonly core: readonly RunOperation[];
  readonly events: readonly RunEvent[];
}

const analysisCache = new WeakMap<NarratedRun, RunAnalysis>();

/**
 * Extracts the operations and events of a run. The result is cached because a report needs it
 * several times.
 */
function analyzeRun(record: NarratedRun): RunAnalysis {
  const cached = analysisCache.get(record);
  if (cached !== undefined) return cached;
  const operations = pairedOperationsOf(record);
  const core = coreOf(record, operations);
  const { trace } = record;
  const events = withDepartures(
    record,
    (trace && record.plugin.traceEvents?.(record, trace, operations, core)) ??
      eventsFromHistory(record, operations, stepEvents(record)),
  );
  const analysis = { operations, core, events };
  analysisCache.set(record, analysis);
  return analysis;
}

/** A response that conflicts with other responses, and its cause. */
export interface IncorrectResponse {
  /** The index of the operation in the history. */
  readonly operation: number;
  /** The cause, such as `r0 does not confirm that it is still the leader`, or null if unknown. */
  readonly why: string | null;
}

/**
 * Picks the response to blame for a linearizability violation. Among the responses involved,
 * returns the last with a known cause, or else the first that the checker finds impossible.
 */
export function findIncorrectResponse(record: NarratedRun): IncorrectResponse | null {
  if (record.judgement.core.length === 0) return null;
  const { operations, core, events } = analyzeRun(record);
  const responses = events.flatMap((event, index) => {
    if (event.kind !== 'end' || !core.includes(event.operation)) return [];
    const next = events[index + 1];
    const why = next?.kind === 'other' && next.isDetail === true ? next.text : null;
    return [{ operation: operations.indexOf(event.operation), why }];
  });
  const explained = responses.findLast(({ why }) => why !== null);
  if (explained !== undefined) return explained;
  const wrong = core[record.judgement.core.indexOf(wrongKvResponse(record) ?? -1)];
  if (wrong !== undefined) return { operation: operations.indexOf(wrong), why: null };
  // Without the model, only the second of two responses is known to contradict earlier ones.
  return responses.length <= 2 ? (responses.at(-1) ?? null) : null;
}

/**
 * Returns lines that explain a violation: the details of the failure event or, if there are none,
 * the cause of the incorrect response. The last incorrect replica action, if any, is appended.
 */
export function explainViolation(record: NarratedRun): readonly string[] {
  if (record.judgement.verdict !== 'violation') return [];
  const { events } = analyzeRun(record);
  const failureIndex = events.findLastIndex(
    (event) => event.kind === 'other' && event.isFailure && event.isDetail !== true,
  );
  const details: string[] = [];
  for (const event of failureIndex < 0 ? [] : events.slice(failureIndex + 1)) {
    if (event.kind !== 'other' || event.isDetail !== true) break;
    if (!record.judgement.explanation.includes(event.text)) details.push(event.text);
  }
  const { why = null } = details.length > 0 ? {} : (findIncorrectResponse(record) ?? {});
  const clue = events.findLast((event) => event.kind === 'other' && event.isClue === true);
  const before = clue?.kind === 'other' ? [clue.text] : [];
  return [...(why === null ? details : [why]), ...before];
}

/** Returns the timeline of a run. With a cause, it has only the final reads that are in conflict. */
export function storyLines(record: NarratedRun, linesMax = NARRATIVE_LINES_MAX): readonly Line[] {
  const { core, events } = analyzeRun(record);
  const isRelevant = (event: RunEvent): boolean =>
    event.kind === 'other' ||
    event.operation.process < FIRST_PROBE_PROCESS ||
    core.includes(event.operation);
  const shown =
    record.cause === undefined || core.length === 0 ? events : events.filter(isRelevant);
  const lines = formatEventLines(record, shown, new Set(core));
  // A rule fails at the end of the run, so the work after its operations is part of the story.
  const isRule = record.judgement.anomaly?.startsWith(RULE_PREFIX) === true;
  return shortenNarrative(
    isRule ? lines.map((line) => ({ ...line, isFailure: false })) : lines,
    linesMax,
  );
}

/**
 * Builds the narrative of a run. With a trace, it includes fault targets, leader changes and
 * applied overrides. Without a trace, it has only the client operations and planned faults. Events
 * beyond `linesMax` lines are replaced with a count.
 */
export function buildNarrative(
  record: NarratedRun,
  linesMax: number = NARRATIVE_LINES_MAX,
): Narrative {
  const { core } = analyzeRun(record);
  return {
    about: scenarioDescription(record),
    setting: describeSetup(record),
    events: eventsOf(storyLines(record, linesMax)),
    conflict: core.map((operation) => describeConflictingOperation(record, operation)),
    order: describeWitness(record.judgement, record),
  };
}

function verdictLine(record: NarratedRun): string {
  const { judgement, plugin } = record;
  const anomalyText = judgement.anomaly === null ? '' : ` (${judgement.anomaly})`;
  // The narrative already describes this violation in more detail than the checker's explanation.
  const isAlreadyExplained = typeof plugin.summarize?.(record) === 'string';
  const explanation = isAlreadyExplained ? '' : ` ${toSentence(summarizeVerdict(record))}`;
  return `Verdict: ${verdictLabel(judgement.verdict, record.property)}${anomalyText}.${explanation}`;
}

/** Describes a run as lines of text, with at most `linesMax` lines of timeline. */
export function narrateRun(
  record: NarratedRun,
  linesMax: number = NARRATIVE_LINES_MAX,
  hasVerdict = true,
): string[] {
  const { about, setting, events, conflict: core, order } = buildNarrative(record, linesMax);
  const width = Math.max(0, ...events.map(({ when }) => when.length)) + 2;
  const timeline = events.flatMap(({ when, text, more }) => [
    `${when.padStart(width)}  ${text}`,
    ...more.map((line) => `${' '.repeat(width)}  ${DETAIL_INDENT}${line}`),
  ]);
  return [
    ...(about === null ? [] : [about]),
    ...setting,
    ...timeline,
    ...(hasVerdict ? [verdictLine(record), ...splitExplanation(record.judgement).slice(1)] : []),
    ...(hasVerdict && record.cause ? causeLines(record) : []),
    ...(core.length === 0 ? [] : ['Conflicting operations:', ...core.map((line) => `  ${line}`)]),
    ...order,
  ];
}
