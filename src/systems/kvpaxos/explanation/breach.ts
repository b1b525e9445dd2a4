// Where a run shows which rule a planted bug breaks. The scenario is executed again, and every rule
// that was replaced is asked beside the sound one; then once more for each moment at which they differ,
// with the sound answer there, to find the one that decided. Called by the cli, after the story.

import type { Code } from '../hosts/code.ts';
import { SOUND_CODE } from '../hosts/code.ts';
import { watch } from '../hosts/sim/watch.ts';
import type { RunOutcome } from '../../../lab/run/outcome.ts';
import type { Breach, RuleDiffers } from '../hosts/watched.ts';
import type { Scenario } from '../../../lab/scenario/scenario.ts';
import type { CommitRule } from '../kv/commit.ts';
import type { KvpaxosSystem } from '../system.ts';
import type { Ballot } from '../protocol/ballot.ts';
import { showBallot } from '../protocol/ballot.ts';
import type { Command } from '../protocol/command.ts';
import type { Configuration } from '../protocol/configuration.ts';
import type { Report } from '../protocol/message.ts';
import type { DurableRecord } from '../protocol/record.ts';
import { showCommand } from '../replica/invariants.ts';
import { slotNames } from '../story/names.ts';
import { inputWords } from './rule-inputs.ts';
import { quorumWords } from './quorum-words.ts';
import { RULE_QUESTIONS } from './rule-questions.ts';
import type { Undone } from './undone.ts';
import { simulateUndone } from './undone.ts';

const TEXT_MAX = 60;

function nameOfKind(answer: Command | DurableRecord): string {
  switch (answer.kind) {
    case 'promise':
      return `a promise of ${showBallot(answer.ballot)}`;
    case 'acceptance':
      return `an acceptance of ${showBallot(answer.ballot)} at slot ${String(answer.slot)}`;
    case 'identity':
      return 'who it is';
    case 'noop':
    case 'register':
    case 'request':
    case 'configure':
      return showCommand(answer);
  }
}

/** A command, a record or a configuration among what rules answer. */
function nameOf(answer: object): string | null {
  if ('kind' in answer) return nameOfKind(answer as Command | DurableRecord);
  return 'voters' in answer ? `configuration ${String((answer as Configuration).number)}` : null;
}

/** What is told of a request. */
function resultInWords(result: unknown): string {
  if (result === undefined) return 'none';
  if (typeof result === 'string') return JSON.stringify(result);
  if (result === null) return 'ok, as of a put';
  return result === false ? 'not done' : 'done';
}

/** What a client makes of silence, or of a session that is over. */
function outcomeInWords(outcome: unknown): string {
  const isFail = typeof outcome === 'object' && outcome !== null && 'kind' in outcome;
  return isFail && outcome.kind === 'fail' ? 'that it had no effect' : 'that nobody knows';
}

function earlyInWords(early: unknown): string {
  if (early === null) return 'nothing';
  const hasResult = typeof early === 'object' && 'result' in early && early.result !== undefined;
  return hasResult ? 'its result' : 'to ask again';
}

const sessionInWords = (slot: unknown): string =>
  typeof slot === 'number' ? `the one that slot ${String(slot)} began` : 'none';

function sessionsInWords(sessions: unknown): string {
  const count = Array.isArray(sessions) ? sessions.length : 0;
  return count === 0 ? 'none' : `${String(count)} of them`;
}

/** What comes of a commit. */
function commitInWords(answer: unknown): string {
  const { isDone, writes } = answer as ReturnType<CommitRule>;
  const keys = Object.keys(writes).join(' and ');
  return `that it is ${isDone ? '' : 'not '}done, and writes ${keys === '' ? 'nothing' : keys}`;
}

const slotsInWords = (reports: readonly Report[]): string =>
  reports.length === 0
    ? 'none'
    : `what it accepted at ${slotNames(reports.map(({ slot }) => slot))}`;

/** Tenths are enough for milliseconds. */
const msInWords = (ms: unknown): string =>
  typeof ms === 'number' ? String(Math.round(ms * 10) / 10) : String(ms);

/** More replicas than any cluster has. */
const REPLICAS_MAX = 32;

/** Whom an acceptance is credited to. */
function voterInWords(voter: unknown): string {
  const isKnown = typeof voter === 'number' && voter < REPLICAS_MAX;
  return isKnown ? `r${String(voter)}` : 'a replica that does not exist';
}

/** Rules whose answers mean something of their own. */
const OWN_WORDS: Readonly<Record<string, (answer: unknown) => string>> = {
  commits: commitInWords,
  reports: (reports) => slotsInWords(reports as readonly Report[]),
  resultAgain: resultInWords,
  voterFor: voterInWords,
  whenSilent: outcomeInWords,
  whenExpired: outcomeInWords,
  answersEarly: earlyInWords,
  sessionToEvict: sessionInWords,
  snapshotSessions: sessionsInWords,
  truncatesBeyond: (upTo) => (upTo === null ? 'none' : `those up to ${showBallot(upTo as Ballot)}`),
  leaseLastsMs: msInWords,
  awaitsSuccessorMs: (ms) => (ms === null ? 'for ever' : `${msInWords(ms)} ms`),
  nextToAsk: voterInWords,
};

function inWords(rule: string, answer: unknown): string {
  const own = OWN_WORDS[rule];
  if (own !== undefined) return own(answer);
  if (Array.isArray(answer)) {
    return answer.map((one) => inWords(rule, one)).join(', ') || 'nothing';
  }
  if (typeof answer === 'boolean') return answer ? 'yes' : 'no';
  if (answer === undefined || answer === null) return 'none';
  if (typeof answer === 'object') {
    const name = nameOf(answer);
    if (name !== null) return name;
  }
  const text = JSON.stringify(answer);
  return text.length <= TEXT_MAX ? text : `${text.slice(0, TEXT_MAX)}…`;
}

/** A sentence about what a planted bug does, and where that is known from. */
export function whatIsBroken({
  description,
  cites,
}: Pick<KvpaxosSystem, 'description' | 'cites'>): string {
  return `What is broken: ${description}${cites === null ? '' : ` (${cites})`}.`;
}

/** How much of what went wrong is gone in another run of the scenario. */
export type Gone = 'all' | 'this' | 'nothing';

/** What is known of the run that went wrong, to find the moment that decided. */
export interface Harm {
  /** What is found later is no cause; null where there is no such step. */
  readonly untilStep: number | null;
  /** Somebody waits for ever: any later moment could end that, so the first that matters decided. */
  readonly isStuck: boolean;
  /** How much of it is gone in this run. */
  readonly gone: (outcome: RunOutcome) => Gone;
}

interface Difference {
  /** The how-manieth watched step, from 1; steps of the trace count replicas and clients alone. */
  readonly nth: number;
  /** Of the trace; for a fault the one that follows it. */
  readonly step: number;
  readonly atMs: number;
  /** Null for a client. */
  readonly replica: number | null;
  readonly differs: RuleDiffers;
}

/** Every rule that answers otherwise, in each step in which it does. */
function differencesOf(code: Code, scenario: Scenario): Difference[] {
  const found: Difference[] = [];
  let [nth, next] = [0, 0];
  for (const { entry, rules } of watch(scenario, code, SOUND_CODE)) {
    nth++;
    const step = 'step' in entry ? entry.step : next;
    if ('step' in entry) next = step + 1;
    const replica = 'replica' in entry ? entry.replica : null;
    for (const differs of rules) found.push({ nth, step, atMs: entry.atMs, replica, differs });
  }
  return found;
}

/** Each costs a run. */
const UNDONE_MAX = 60;

interface Decided extends Undone {
  readonly difference: Difference;
  readonly gone: Gone;
}

/**
 * The difference without which it would not have gone wrong: the last that is enough alone, of several
 * at one time the first; where somebody waits for ever the first of all. One without which only this
 * very harm is gone will do where none is enough.
 */
function decidingAmong(
  differences: readonly Difference[],
  code: Code,
  scenario: Scenario,
  { untilStep, isStuck, gone }: Harm,
): Decided | null {
  const before = differences.filter(({ step }) => untilStep === null || step <= untilStep);
  const asked = isStuck ? before.slice(0, UNDONE_MAX) : before.slice(-UNDONE_MAX).reverse();
  let best: Decided | null = null;
  for (const difference of asked) {
    const { step, atMs, differs } = difference;
    if (best?.gone === 'all' && (isStuck || atMs < best.difference.atMs)) break;
    const undone = simulateUndone(scenario, code, { step, rule: differs.rule });
    const found = { ...undone, difference, gone: gone(undone.outcome) };
    if (found.gone === 'all' || (found.gone === 'this' && best === null)) best = found;
  }
  return best;
}

/** What a run shows that is sound in this one answer. */
const WITHOUT: Readonly<Record<Gone, string | null>> = {
  all: 'With the sound answer there, and nowhere else, nothing goes wrong.',
  this: 'With the sound answer there, and nowhere else, this does not go wrong.',
  nothing: null,
};

/**
 * The moment of a run at which a rule answers otherwise than the sound one, and that decided; the first
 * where none did alone, or nobody said what went wrong. Null where that never happens.
 */
export function whereItBroke(code: Code, scenario: Scenario, harm: Harm | null): Breach | null {
  const differences = differencesOf(code, scenario);
  const [first] = differences;
  if (first === undefined) return null;
  const decided = harm === null ? null : decidingAmong(differences, code, scenario, harm);
  const { nth, atMs, replica, differs } = decided?.difference ?? first;
  const { rule, answer, other } = differs;
  const asked = decided?.asked ?? null;
  return {
    step: nth,
    atMs,
    who: replica === null ? 'a client' : `r${String(replica)}`,
    rule,
    question: RULE_QUESTIONS[rule] ?? rule,
    about: asked === null ? null : inputWords(rule, asked),
    mine: inWords(rule, answer),
    sound: inWords(rule, other),
    note: quorumWords(code.rules)[rule] ?? null,
    without: decided === null ? null : WITHOUT[decided.gone],
  };
}

/** The same as text. */
export function tellBreach(breach: Breach): string {
  const { atMs, who, rule, question, about, mine, sound, note, without } = breach;
  const asked = `${question}${about === null ? '' : ` (${about})`}`;
  return [
    `At ${String(atMs)} ms, ${who} (rule ${rule}): ${asked}`,
    `It says ${mine}, the sound store ${sound}.`,
    ...[note, without].filter((sentence) => sentence !== null),
  ].join(' ');
}
