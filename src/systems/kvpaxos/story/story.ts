// The story of a run in words that a person who knows Paxos follows in under a minute: who takes
// part, what happened in order of virtual time, and what is made of it. Called by the cli and the
// report.

import { operationsOf } from 'linlab/porcupine';
import type { Judgement } from '../../../lab/run/judge.ts';
import type { RunRecord } from '../../../lab/run/record.ts';
import { askedIn } from '../../../lab/scenario/size.ts';
import { gistOf } from './gist.ts';
import type { Line } from './lines.ts';
import { linesOf, MORE, outcomeOf } from './lines.ts';
import type { Moment, Told } from './moments.ts';
import { operationsTold } from './moments.ts';
import { shorten } from './shorten.ts';
import { tracedMoments } from './traced.ts';
import { untracedMoments } from './untraced.ts';
import { clusterWords } from './cluster-words.ts';
import { counted, joined, processName } from './names.ts';
import { describeNoise, describeOperation } from './words.ts';

/** Lines of a story that is not cut short. */
const STORY_LINES_MAX = 60;

/** Names of clients and replicas have no capital. */
function sentence(text: string): string {
  const ends = /[.!?…]$/.test(text) ? '' : '.';
  if (/^[cr]\d/.test(text)) return text + ends;
  return text.slice(0, 1).toUpperCase() + text.slice(1) + ends;
}

/** What is special about the cluster and its clients, in a sentence or none. */
function setting({ cluster, clients }: RunRecord['scenario']): string[] {
  const parts = clusterWords(cluster ?? {});
  const most = Math.max(1, ...clients.map(({ pipeline }) => pipeline ?? 1));
  if (most > 1) parts.push(`clients have up to ${counted(most, 'operation')} under way at once`);
  return parts.length === 0 ? [] : [sentence(parts.join('; '))];
}

/** What is asked of the store at the end; not told where it went wrong before. */
function ending({ scenario, judgement }: RunRecord): string[] {
  const { progressWithinMs, progressBy } = scenario;
  const isOver = judgement.verdict === 'violation' && judgement.anomaly !== 'liveness';
  if (progressWithinMs === null || isOver) return [];
  const who =
    progressBy === 'quorum' ? 'a quorum heals, cut off from all others,' : 'everything heals,';
  const within = `${String(progressWithinMs)} ms`;
  return [`After the last answer ${who} and every client must be served again within ${within}.`];
}

function opening(record: RunRecord): string[] {
  const { system, host, scenario } = record;
  const { replicas, cluster, clients, faults, overrides } = scenario;
  const spares = cluster?.spares ?? 0;
  const cast = [
    counted(replicas, 'replica'),
    ...(spares > 0 ? [counted(spares, 'spare')] : []),
    counted(clients.length, 'client'),
    counted(askedIn(scenario), 'operation'),
    ...(faults.length > 0 ? [counted(faults.length, 'fault')] : []),
    ...(overrides.length > 0 ? [counted(overrides.length, 'override')] : []),
  ];
  const what = `${system} on ${host}: ${joined(cast)}; ${describeNoise(scenario.noise)}.`;
  return [what, ...setting(scenario), ...ending(record)];
}

/** Operations of the history by their place in `operationsOf`, which leaves failed ones out. */
function coreOf(record: RunRecord, operations: readonly Told[]): Told[] {
  const effective = operations.filter(({ outcome }) => outcome !== 'fail');
  return record.judgement.core.flatMap((place) => effective[place] ?? []);
}

function conflict(record: RunRecord, told: Told): string {
  const { process, input, invokeIndex, completeIndex } = told;
  const from = String(record.history[invokeIndex]?.time ?? 0);
  const until = completeIndex === null ? null : record.history[completeIndex]?.time;
  const when = until === null ? `from ${from} ms` : `${from}–${String(until)} ms`;
  const client = processName(process);
  return `${client}: ${describeOperation(input)} → ${outcomeOf(record, told)} (${when})`;
}

/** Orders of more operations than this explain nothing to people. */
const WITNESS_MAX = 8;

function orderThatExplains({ witness }: Judgement, record: RunRecord): string[] {
  if (witness === null || witness.length === 0 || witness.length > WITNESS_MAX) return [];
  const operations = operationsOf(record.history);
  const names = witness.flatMap((place) => {
    const operation = operations[place];
    if (operation === undefined) return [];
    return [`${describeOperation(operation.input)} (${processName(operation.process)})`];
  });
  return [`An order that explains it: ${names.join(', ')}.`];
}

/** What happened at one time, with lines that explain it. */
export interface StoryEvent {
  /** Virtual time or a span of it; '' for a gap. */
  readonly when: string;
  readonly text: string;
  readonly more: readonly string[];
}

export interface Story {
  /** What the scenario is about, if it says so. */
  readonly about: string | null;
  /** Who takes part, and what is special about it. */
  readonly setting: readonly string[];
  readonly events: readonly StoryEvent[];
  /** The operations in conflict, a line each. */
  readonly conflict: readonly string[];
  /** An order that explains every answer, where it is short. */
  readonly order: readonly string[];
}

/** A line without a time that is indented explains the one before it. */
function eventsOf(lines: readonly Line[]): StoryEvent[] {
  const events: (StoryEvent & { more: string[] })[] = [];
  for (const { when, text } of lines) {
    const before = events.at(-1);
    if (when === '' && text.startsWith(MORE) && before !== undefined)
      before.more.push(text.slice(MORE.length));
    else events.push({ when, text, more: [] });
  }
  return events;
}

/** What the scenario is about, where the run is what that was written of. */
function aboutOf({ scenario, judgement }: RunRecord): string | null {
  const { expected, name, about = name } = scenario;
  if (about === undefined) return null;
  const told = sentence(about);
  if (expected === undefined) return told;
  const { system, verdict, signature } = expected;
  if (verdict === judgement.verdict && signature === judgement.signature) return told;
  const ended = signature === null ? verdict : `${verdict}, ${signature}`;
  return `Written of a run on ${system} that ended otherwise (${ended}): ${told}`;
}

/** What there is to tell of a run. */
interface Telling {
  readonly operations: readonly Told[];
  /** Those in conflict. */
  readonly core: readonly Told[];
  readonly moments: readonly Moment[];
}

const tellings = new WeakMap<RunRecord, Telling>();

/** Pages ask for it more than once. */
function tellingOf(record: RunRecord): Telling {
  const known = tellings.get(record);
  if (known !== undefined) return known;
  const operations = operationsTold(record);
  const core = coreOf(record, operations);
  const { trace } = record;
  const moments =
    trace === null
      ? untracedMoments(record, operations)
      : tracedMoments(record, trace, operations, core);
  const telling = { operations, core, moments };
  tellings.set(record, telling);
  return telling;
}

/** An answer in conflict with others, and on what it rests. */
export interface WrongAnswer {
  /** Place of its operation in the history. */
  readonly operation: number;
  /** `r0 asks nobody whether it still leads`; null where nothing of the kind is known. */
  readonly why: string | null;
}

/** Of the answers in conflict the last one that has something wrong behind it, else the last one. */
export function wrongAnswerOf(record: RunRecord): WrongAnswer | null {
  if (record.judgement.core.length === 0) return null;
  const { operations, core, moments } = tellingOf(record);
  const ends = moments.flatMap((moment, nth) => {
    if (moment.kind !== 'end' || !core.includes(moment.told)) return [];
    const next = moments[nth + 1];
    const why = next?.kind === 'other' && next.isMore === true ? next.text : null;
    return [{ operation: operations.indexOf(moment.told), why }];
  });
  return ends.findLast(({ why }) => why !== null) ?? ends.at(-1) ?? null;
}

/**
 * What explains the failure: of the moment at which it shows, else of the answer that is wrong; and the last
 * thing before it that nobody should have done.
 */
export function whyOf(record: RunRecord): readonly string[] {
  if (record.judgement.verdict !== 'violation') return [];
  const { moments } = tellingOf(record);
  const turn = moments.findLastIndex(
    (moment) => moment.kind === 'other' && moment.isTurn && moment.isMore !== true,
  );
  const told: string[] = [];
  for (const moment of turn < 0 ? [] : moments.slice(turn + 1)) {
    if (moment.kind !== 'other' || moment.isMore !== true) break;
    if (!record.judgement.explanation.includes(moment.text)) told.push(moment.text);
  }
  const { why = null } = told.length > 0 ? {} : (wrongAnswerOf(record) ?? {});
  const clue = moments.findLast((moment) => moment.kind === 'other' && moment.isClue === true);
  const before = clue?.kind === 'other' ? [clue.text] : [];
  return [...(why === null ? told : [why]), ...before];
}

/**
 * The run in words. With a trace it tells whom faults hit, who led and where overrides struck; without
 * one, what clients saw and which faults were planned. `linesMax` bounds the events; what is left out
 * is counted.
 */
export function storyOf(record: RunRecord, linesMax: number = STORY_LINES_MAX): Story {
  const { core, moments } = tellingOf(record);
  return {
    about: aboutOf(record),
    setting: opening(record),
    events: eventsOf(shorten(linesOf(record, moments, new Set(core)), linesMax)),
    conflict: core.map((told) => conflict(record, told)),
    order: orderThatExplains(record.judgement, record),
  };
}

function verdictLine(record: RunRecord): string {
  const { judgement, trace } = record;
  const why = judgement.anomaly === null ? '' : ` (${judgement.anomaly})`;
  // What broke is a line of the story, with more than the judge knows of it.
  const isTold = trace !== null && judgement.anomaly === 'invariant:chosen-once';
  const explanation = isTold ? '' : ` ${sentence(gistOf(record))}`;
  return `Verdict: ${judgement.verdict}${why}.${explanation}`;
}

/** The story as text, a line each; `hasVerdict`: false for those who tell the verdict themselves. */
export function tellStory(
  record: RunRecord,
  linesMax: number = STORY_LINES_MAX,
  hasVerdict = true,
): string[] {
  const { about, setting, events, conflict: core, order } = storyOf(record, linesMax);
  const width = Math.max(0, ...events.map(({ when }) => when.length)) + 2;
  const told = events.flatMap(({ when, text, more }) => [
    `${when.padStart(width)}  ${text}`,
    ...more.map((line) => `${' '.repeat(width)}  ${MORE}${line}`),
  ]);
  return [
    ...(about === null ? [] : [about]),
    ...setting,
    ...told,
    ...(hasVerdict ? [verdictLine(record)] : []),
    ...(core.length === 0 ? [] : ['In conflict:', ...core.map((line) => `  ${line}`)]),
    ...order,
  ];
}
