/**
 * Picks the few statements that best explain a failure. A run that matches no sequential order has a
 * cycle of conflicts, in which each of two calls comes before the other. Conflicts are known only by
 * table or key, so the choice is an estimate, and no verdict depends on it.
 */

import { affects, conflicts } from '../engine/access.ts';
import type { Run } from '../engine/run.ts';
import type { Statement } from './statements.ts';
import { findRepeats, kindOf } from './statements.ts';
import { SETUP_OWNER } from '../engine/world.ts';

const STATEMENTS_MAX = 4;
/** Bounds the search for conflicts, which is quadratic. */
const CANDIDATES_MAX = 400;

interface Conflict {
  readonly pair: readonly [Statement, Statement];
  readonly actors: readonly [string, string];
  readonly weight: number;
}

const isWrite = ({ access }: Statement): boolean => access.writes.length > 0;

const hasFailed = ({ response }: Statement): boolean =>
  response?.text.startsWith('⇒ error') ?? true;

/** Scripts and blocking commands are atomic, and mostly belong to a queue or lock library. */
const isQueueCommand = ({ turn }: Statement): boolean =>
  /\.(eval|b[lrz](pop|move)\w*)\?/.test(turn.label);

const hasFault = ({ fault, response }: Statement): boolean =>
  fault !== null || response?.isLost === true;

/** Returns the parameters and literals of a statement, which may identify a row. */
const valuesOf = ({ text }: Statement): string[] =>
  text.match(/'[^']*'|(?<=[[,:] ?)"[^"]*"(?=[\],}])|(?<![\w$])\d+\b/g) ?? [];

/** Rates a conflict in which `first` takes effect before `second`. */
function weigh(first: Statement, second: Statement, headline: string): number {
  const clues = new Set(wordsOf(headline));
  const isLockFailure = /deadlock|but never does/i.test(headline);
  const names = [...first.access.writes, ...second.access.writes];
  const values = valuesOf(first);
  const written = [first, second]
    .filter(isWrite)
    .flatMap(({ text }) => wordsOf(text.split(/\bwhere\b/i)[0] ?? ''));
  const signs = [
    // A read that misses a write is the usual start of a race, but only a write holds a lock.
    [3, isLockFailure === isWrite(first)],
    [2, !isWrite(second) && !isLockFailure],
    [1, !isWrite(first) && first.response?.text !== '⇒ OK'],
    [3, !names.includes('*')],
    [2, valuesOf(second).some((value) => values.includes(value))],
    [2, written.some((word) => clues.has(word))],
    // Opening a file conflicts too, but shows no data.
    [1, ![first, second].some(({ turn }) => turn.label === `${turn.of}.open?`)],
    [4, hasFailed(second)],
    [isLockFailure ? 4 : 1, second.notes.length > 0],
  ] as const;
  // Among equal conflicts, the write that outdates more of the read data explains more.
  const outdated = new Set(
    wordsOf(first.response?.text ?? '').filter((word) => written.includes(word)),
  );
  const tieBreak = outdated.size / (outdated.size + 1) / 2;
  return signs.reduce((sum, [weight, isPresent]) => sum + (isPresent ? weight : 0), tieBreak);
}

const wordsOf = (text: string): string[] => text.toLowerCase().match(/[a-z_]{4,}/g) ?? [];

/** Returns the weightiest conflict for each ordered pair of calls or jobs. */
function findConflicts(statements: readonly Statement[], headline: string): Conflict[] {
  // Jobs have no names, so the nth statement of each kind in an instance counts as its nth job.
  const kinds = statements.map(kindOf);
  const actors = statements.map(({ turn: { owner }, column }, index) => {
    if (owner !== SETUP_OWNER) return owner;
    const earlier = statements
      .slice(0, index)
      .filter((each, at) => each.column === column && kinds[at] === kinds[index]);
    return `${column} ${earlier.length}`;
  });
  const best = new Map<string, Conflict>();
  const add = (from: number, to: number, pair: Conflict['pair']): void => {
    const a = actors[from] ?? '';
    const b = actors[to] ?? '';
    const weight = weigh(...pair, headline);
    if (weight > (best.get(`${a}>${b}`)?.weight ?? -1))
      best.set(`${a}>${b}`, { pair, actors: [a, b], weight });
  };
  for (const [i, early] of statements.entries())
    for (const [j, late] of statements.entries()) {
      if (j <= i || actors[i] === actors[j] || !conflicts(early.access, late.access)) continue;
      const missesWrite =
        early.commitStep > late.step &&
        affects(early.access, late.access) &&
        late.notes.length === 0 &&
        !hasFailed(late);
      if (missesWrite) add(j, i, [late, early]);
      if (!missesWrite || isWrite(late)) add(i, j, [early, late]);
    }
  return [...best.values()].sort((a, b) => b.weight - a.weight);
}

/** Returns a faulty request, its repetition, and the writes before it. */
function aroundFault(statements: readonly Statement[], faulty: Statement): Statement[] {
  const writes = statements.filter(isWrite);
  const before = writes
    .filter(
      ({ turn, step, column }) =>
        step < faulty.step && turn.owner === faulty.turn.owner && column === faulty.column,
    )
    .slice(-2);
  const repeats = writes.filter(
    ({ step, text }) =>
      step > faulty.step && [faulty, ...before].some((each) => each.text === text),
  );
  return [...before, faulty, ...repeats];
}

/** Returns up to four statements in execution order, or none if no statements conflict. */
export function findCause(run: Run, all: readonly Statement[], headline: string): Statement[] {
  const statements = all.filter(({ step, column }) => step >= run.setupSteps && column !== 'then');
  const repeats = findRepeats(statements, 2);
  const candidates = statements.filter((each) => !repeats.has(each)).slice(0, CANDIDATES_MAX);
  const own = findConflicts(
    candidates.filter((each) => !isQueueCommand(each)),
    headline,
  );
  const found = own.length > 0 ? own : findConflicts(candidates, headline);
  const [cycle] = found
    .flatMap((there) =>
      found
        .filter(({ actors: [a, b] }) => a === there.actors[1] && b === there.actors[0])
        .map((back) => ({ parts: [there, back], weight: there.weight + back.weight })),
    )
    .sort((a, b) => b.weight - a.weight);
  const faulty = statements.find(hasFault);
  const chosen = faulty
    ? aroundFault(statements, faulty)
    : (cycle?.parts ?? found.slice(0, 2)).flatMap(({ pair }) => pair);
  return [...new Set(chosen)].slice(0, STATEMENTS_MAX).sort((a, b) => a.step - b.step);
}
