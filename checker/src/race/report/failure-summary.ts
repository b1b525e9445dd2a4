/** Lays out a failure with services: its cause first, and then a diagram without unrelated statements. */

import type { SequenceDiagram } from '../../page/race-file.ts';
import { CAUSE_TITLE } from '../../page/race-file.ts';
import { findCause } from './cause.ts';
import type { StepView } from './diagram.ts';
import { FAULT_LABELS, buildDiagram, formatDiagram } from './diagram.ts';
import { affects } from '../engine/access.ts';
import type { Run } from '../engine/run.ts';
import { nameRequest } from '../services/data/requests.ts';
import { shorten, wrap } from '../../wire/text.ts';
import type { Statement } from './statements.ts';
import { beginsTransaction, findRepeats, statementsOf } from './statements.ts';
import { SETUP_OWNER } from '../engine/world.ts';

/** A diagram with more lines is folded. */
const DIAGRAM_LINES_MAX = 20;
const LINE_WIDTH = 110;
const RESPONSE_LENGTH_MAX = 70;
/** The timers of one column that are shown before the rest counts as polling. */
const TIMERS_SHOWN = 3;

export interface Summary {
  readonly cause: string | null;
  /** Every step apart from polling. */
  readonly full: SequenceDiagram;
  readonly short: SequenceDiagram;
}

const nameOf = ({ turn: { label, of } }: Statement): string =>
  label.slice(of.length + 1, -1).replace('.', ' ');

/** Reduces a wide row to the fields that the writes of the cause mention. */
function focus(response: string, writes: string): string {
  if (response.length <= RESPONSE_LENGTH_MAX || response.startsWith('⇒ error')) return response;
  const words = writes.match(/\w+/g) ?? [];
  const fields = [...response.matchAll(/(\w+): ("(?:[^"\\]|\\.)*"|\[[^\]]*\]|[^,{}]+)/g)]
    .filter(([, name = '']) => words.some((word) => name === word || name.endsWith(`_${word}`)))
    .map(([field]) => field);
  const isOneRow = fields.length > 0 && !response.includes('}, {');
  return shorten(isOneRow ? `⇒ {${fields.join(', ')}, …}` : response, LINE_WIDTH);
}

function formatCause(cause: readonly Statement[]): string {
  const writes = cause
    .flatMap(({ access, text }) =>
      access.writes.length > 0 ? text.split(/\b(?:where|returning)\b/i, 1) : [],
    )
    .join();
  const lines = cause.flatMap(
    ({ column, text, fault, response, notes, place, libraryPlace }, index) => {
      const remarks = [
        ...notes,
        ...(response?.isLost ? [FAULT_LABELS.lost] : []),
        ...(place === null ? [] : [`at ${place}`]),
      ];
      const outcome = [
        focus(response?.text ?? '', writes),
        ...remarks.map((remark) => `(${remark})`),
      ]
        .join(' ')
        .trim();
      const request = wrap(
        `${column}: ${text}${fault === null ? '' : `, ${FAULT_LABELS[fault]}`}`,
        LINE_WIDTH,
      );
      return [
        `  [${index + 1}] ${request.replaceAll('\n', '\n      ')}`,
        ...(outcome === '' ? [] : [`      ${outcome}`]),
        ...(libraryPlace === null ? [] : [`      (in ${libraryPlace})`]),
      ];
    },
  );
  return [CAUSE_TITLE, ...lines].join('\n');
}

function fold(
  views: Map<number, StepView>,
  statement: Statement,
  view: StepView = { folded: nameOf(statement) },
): void {
  views.set(statement.step, view);
  if (statement.response) views.set(statement.response.step, null);
}

function foldPolling(
  { trace }: Run,
  statements: readonly Statement[],
  cause: readonly Statement[],
): Map<number, StepView> {
  const views = new Map<number, StepView>();
  const notifications = new Set<string>();
  for (const repeat of findRepeats(statements, 2)) if (!cause.includes(repeat)) fold(views, repeat);
  for (const [step, { turn }] of trace.entries())
    if (turn.kind === 'timer' && turn.nth > TIMERS_SHOWN) views.set(step, null);
    else if (turn.kind === 'push' && turn.nth > TIMERS_SHOWN && turn.owner === SETUP_OWNER) {
      if (notifications.has(turn.tell())) views.set(step, null);
      notifications.add(turn.tell());
    }
  return views;
}

/** Returns whether a statement is the last write to a file that the cause renames. */
const fillsRenamedFile = (
  statement: Statement,
  statements: readonly Statement[],
  cause: readonly Statement[],
): boolean =>
  cause.some(
    (rename) =>
      nameOf(rename) === 'rename' &&
      statement ===
        statements.findLast(
          (each) =>
            each.step < rename.step &&
            nameOf(each).startsWith('write') &&
            each.access.writes[0] === rename.access.writes[0],
        ),
  );

/** Returns whether the headline counts HTTP requests with the method and path of a statement. */
function isCounted({ text }: Statement, headline: string): boolean {
  const [, method, path = ''] = /^([A-Z]+) (\/[^\s?]*)/.exec(text) ?? [];
  return method !== undefined && headline.includes(`to \`${nameRequest(method, path)}\``);
}

function foldUnrelated(
  run: Run,
  statements: readonly Statement[],
  cause: readonly Statement[],
  headline: string,
): Map<number, StepView> {
  const views = foldPolling(run, statements, cause);
  for (const [step, { turn }] of run.trace.entries())
    if (turn.kind === 'timer' && turn.owner === SETUP_OWNER && turn.label !== 'restart')
      views.set(step, null);
  for (const statement of statements) {
    const { step, turn, response, notes, access } = statement;
    const number = cause.indexOf(statement) + 1;
    const isCall = turn.owner !== SETUP_OWNER && step >= run.setupSteps;
    const isNotable =
      cause.length === 0 || notes.length > 0 || response?.text.startsWith('⇒ error') === true;
    const isBoundary =
      (access.ends === true || beginsTransaction(statement)) &&
      cause.some(({ commitStep }) => commitStep === statement.commitStep);
    // The cause is an estimate, so the other writes to its data stay visible.
    const isRivalWrite =
      isCall &&
      cause.some(({ column }) => column === statement.column) &&
      cause.some((each) => each.column !== statement.column && affects(access, each.access));
    if (number > 0) {
      fold(views, statement, { text: `[${number}] ${nameOf(statement)}` });
      const isOvertaken =
        response && cause.some((other) => other.step > step && other.step < response.step);
      // A late response matters if it waited for a lock, or if it may fill a cache in memory.
      const isLast = statements.findLast((each) => each.turn.owner === turn.owner) === statement;
      if (isOvertaken && (isLast || notes.length > 0))
        views.set(response.step, { text: `[${number}] is answered` });
    } else if (turn.owner === SETUP_OWNER && step < run.setupSteps) fold(views, statement, null);
    else if (views.has(step) || (isCall && isNotable)) continue;
    else if (
      isRivalWrite ||
      isCounted(statement, headline) ||
      fillsRenamedFile(statement, statements, cause)
    )
      fold(views, statement, { text: shorten(statement.text, RESPONSE_LENGTH_MAX) });
    else if (isBoundary) fold(views, statement, { text: statement.text.replace(/;.*/, '') });
    else fold(views, statement);
  }
  return views;
}

export function summarize(run: Run, headline: string): Summary {
  const statements = statementsOf(run);
  const cause = findCause(run, statements, headline);
  const full = buildDiagram(run, foldPolling(run, statements, cause));
  const isShort = formatDiagram(full).split('\n').length <= DIAGRAM_LINES_MAX;
  return {
    cause: cause.length === 0 ? null : formatCause(cause),
    full,
    short: isShort ? full : buildDiagram(run, foldUnrelated(run, statements, cause, headline)),
  };
}
