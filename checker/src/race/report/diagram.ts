/** Builds the sequence diagram of a run and formats it as text. */

import type { SequenceDiagram, SequenceDiagramRow } from '../../page/race-file.ts';
import type { Run, RunEvent } from '../engine/run.ts';
import type { Thrown } from '../engine/thrown.ts';
import type { ExecutedStep } from '../engine/pending-event.ts';
import { thrownFields } from '../engine/thrown.ts';
import { previewValue } from './difference.ts';
import { clientColumn, columnOf, isAfterCrash } from './statements.ts';
import { describeTurn } from '../services/message-text.ts';

const SECOND_MS = 1000;

/** For a run that never ends, the number of steps shown after the last invocation or return. */
const TRAILING_STEPS = 16;

const FOLDED_NAMES_SHOWN = 2;

/** Shows a step with another text, folds it into one row with its neighbors, or hides it. */
export type StepView = { readonly text: string } | { readonly folded: string } | null;

/** Converts a run into diagram rows in execution order. */
export function buildDiagram(run: Run, views?: ReadonlyMap<number, StepView>): SequenceDiagram {
  const rows: SequenceDiagramRow[] = [];
  const busy = new Set<string>();
  const rowOf: number[] = [];
  const addReturnRows = (stepCount: number): void => {
    run.history.forEach((event, eventIndex) => {
      if (event.type === 'invoke' || run.tracePositions[eventIndex] !== stepCount) return;
      const client = clientColumn(callIdOf(run.history, eventIndex));
      rows.push({ client, kind: 'end', text: formatOutcome(event) });
      busy.delete(client);
    });
  };
  const foldedNames = new Map<number, string[]>();
  const addFolded = (client: string, name: string): void => {
    const last = rows.findLastIndex(
      (row, index) => row.client === client || !foldedNames.has(index),
    );
    const index = foldedNames.has(last) ? last : rows.length;
    const names = [...(foldedNames.get(index) ?? []), name];
    foldedNames.set(index, names);
    rows[index] = { client, kind: 'open', text: describeFolded(names) };
  };
  addReturnRows(0);
  run.trace.slice(0, countVisibleSteps(run)).forEach((step, stepIndex) => {
    const view = isAfterCrash(step.turn, stepIndex) ? null : views?.get(stepIndex);
    if (view && 'folded' in view) addFolded(columnOf(step.turn), view.folded);
    else if (view !== null) {
      rowOf[stepIndex] = rows.length;
      const text = view?.text ?? describeTurn(step.turn);
      rows.push(rowFor(step, text, rowOf[step.turn.since - 1]));
    }
    if (step.turn.kind === 'call') busy.add(columnOf(step.turn));
    addReturnRows(stepIndex + 1);
  });
  for (const turn of run.hasFinished ? run.pendingEvents : []) {
    const text = `${describeTurn(turn)} is still in flight`;
    if (turn.kind === 'push') rows.push({ client: columnOf(turn), kind: 'open', text });
  }
  const text = run.hasFinished ? 'never returns' : 'keeps running';
  for (const client of busy) rows.push({ client, kind: 'open', text });
  const planned = [...run.plan.calls, ...run.plan.last].map(({ id }) => clientColumn(id));
  const used = rows.map(({ client }) => client).sort();
  return {
    clients: [...new Set([...used.filter((name) => name === 'setup'), ...planned, ...used])],
    rows,
  };
}

/** Returns the number of steps to show. A run that never ends is truncated. */
function countVisibleSteps({ trace, tracePositions, hasFinished }: Run): number {
  return hasFinished ? trace.length : Math.max(...tracePositions) + TRAILING_STEPS;
}

function describeFolded(names: readonly string[]): string {
  const kinds = [...new Set(names)];
  const list =
    kinds.slice(0, FOLDED_NAMES_SHOWN).join(', ') +
    (kinds.length > FOLDED_NAMES_SHOWN ? ', …' : '');
  return names.length === 1 ? list : `${names.length} requests: ${list}`;
}

function rowFor(
  { turn, lateMs, ticks, mishap }: ExecutedStep,
  text: string,
  since: number | undefined,
): SequenceDiagramRow {
  const { kind, of } = turn;
  // Event descriptions, which are part of trace hashes, write an undefined response as "done".
  const description = text.replace(/ ⇒ done$/, ' ⇒ undefined');
  const delayNote = lateMs > 1 ? `, ${formatDuration(lateMs)} later` : '';
  const concurrencyNote = ticks === null ? '' : ', concurrently';
  const faultNote = mishap === null ? '' : `, ${FAULT_LABELS[mishap]}`;
  return {
    client: columnOf(turn),
    kind,
    text: description.replace(/$/m, `${delayNote}${concurrencyNote}${faultNote}`),
    ...(of !== '' && { of }),
    ...(of !== '' && since !== undefined && { since }),
  };
}

const ROW_SYMBOLS: Partial<Record<SequenceDiagramRow['kind'], string>> = {
  call: '',
  end: '└ ',
  open: '⋮ ',
};

/** Formats a diagram as text, with one column per client and time running downward. */
export function formatDiagram({ clients, rows }: SequenceDiagram): string {
  const busy = new Set<string>();
  const lines = rows.flatMap(({ client, kind, text }) => {
    if (kind === 'end') busy.delete(client);
    const bar = busy.has(client) ? '│ ' : '┆ ';
    const rowLines = text.split('\n').map((part, index) => {
      const sign = ROW_SYMBOLS[kind] ?? bar;
      const cell = `${index === 0 || sign === bar ? sign : '  '}${part}`;
      return clients.map((column) => (column === client ? cell : busy.has(column) ? '│' : ''));
    });
    if (kind === 'call') busy.add(client);
    return rowLines;
  });
  const widths = clients.map((_, column) =>
    Math.max(1, ...lines.map((line) => [...(line[column] ?? '')].length)),
  );
  const formatLine = (cells: readonly string[]): string =>
    `  ${cells.map((cell, column) => `${cell}${' '.repeat(Math.max(0, (widths[column] ?? 0) - [...cell].length))}`).join('   ')}`.trimEnd();
  return [clients, ...lines].map(formatLine).join('\n');
}

export const FAULT_LABELS = {
  refused: 'refused',
  lost: 'response lost',
  twice: 'executed twice',
  crash: 'not sent: the instance crashes',
} as const;

const formatDuration = (ms: number): string =>
  ms < SECOND_MS ? `${ms} ms` : `${ms / SECOND_MS} s`;

/** Returns the ID of the call that the history event at `eventIndex` completes. */
export function callIdOf(history: readonly RunEvent[], eventIndex: number): string {
  const process = history[eventIndex]?.process;
  const invokeIndex = history.findLastIndex(
    (event, index) => index <= eventIndex && event.type === 'invoke' && event.process === process,
  );
  return history[invokeIndex]?.input?.plannedCall.id ?? '';
}

export const isThrown = (output: unknown): output is Thrown =>
  typeof output === 'object' && output !== null && Object.keys(output).join() === 'throws';

/** A thrown plain object has no text of its own. */
export const describeThrown = (output: Thrown): string =>
  output.throws === String({}) ? previewValue(thrownFields(output)) : output.throws;

/** Formats the outcome of a call as its client saw it. */
function formatOutcome({ type, output, note }: Pick<RunEvent, 'type' | 'output' | 'note'>): string {
  if (type === 'info') return `${note ?? ''}: may or may not have taken effect`;
  if (isThrown(output)) return `throws ${describeThrown(output)}`;
  return previewValue(output);
}
