/** Builds the sequence diagram of a run and formats it as text. */

import type { SequenceDiagram, SequenceDiagramRow } from '../page/race-file.ts';
import { formatValue } from './format-value.ts';
import { FINAL_CLIENT, clientsOf } from './plan.ts';
import type { Run, RunEvent, Thrown } from './run.ts';
import type { ExecutedStep } from './pending-event.ts';
import { SETUP_OWNER, instanceOf } from './world.ts';

const SECOND_MS = 1000;

/** For a run that never ends, the number of steps shown after the last invocation or return. */
const TRAILING_STEPS = 16;

/** Converts a run into diagram rows in execution order. */
export function buildDiagram(run: Run): SequenceDiagram {
  const rows: SequenceDiagramRow[] = [];
  const busy = new Set<string>();
  const rowOf: number[] = [];
  const addReturnRows = (stepCount: number): void => {
    run.history.forEach((event, eventIndex) => {
      if (event.type === 'invoke' || run.tracePositions[eventIndex] !== stepCount) return;
      const client = columnOf(callIdOf(run.history, eventIndex));
      rows.push({ client, kind: 'end', text: formatOutcome(event) });
      busy.delete(client);
    });
  };
  addReturnRows(0);
  run.trace.slice(0, countVisibleSteps(run)).forEach((step, stepIndex) => {
    rowOf[stepIndex] = rows.length;
    if (stepIndex < (instanceOf(step.turn)?.crashStep ?? Infinity))
      rows.push(rowFor(step, rowOf[step.turn.since - 1]));
    if (step.turn.kind === 'call') busy.add(columnOf(step.turn.owner));
    addReturnRows(stepIndex + 1);
  });
  for (const turn of run.hasFinished ? run.pendingEvents : []) {
    const text = `${turn.tell()} is still in flight`;
    if (turn.kind === 'push') rows.push({ client: columnOf(turn.owner), kind: 'open', text });
  }
  const text = run.hasFinished ? 'never returns' : 'keeps running';
  for (const client of busy) rows.push({ client, kind: 'open', text });
  const clients = clientsOf([...run.plan.calls, ...run.plan.last]).map(columnOf);
  const hasBackgroundWork = rows.some(({ client }) => client === SETUP_OWNER);
  return { clients: hasBackgroundWork ? [...clients, SETUP_OWNER] : clients, rows };
}

/** Returns the number of steps to show. A run that never ends is truncated. */
function countVisibleSteps({ trace, tracePositions, hasFinished }: Run): number {
  return hasFinished ? trace.length : Math.max(...tracePositions) + TRAILING_STEPS;
}

/**
 * Returns the diagram column for an event's owner. Background work of the object has its own
 * column.
 */
const columnOf = (owner: string): string => {
  if (owner === SETUP_OWNER || owner === '') return SETUP_OWNER;
  return owner.startsWith(FINAL_CLIENT) ? 'then' : owner.charAt(0);
};

function rowFor(
  { turn, lateMs, ticks, mishap }: ExecutedStep,
  since: number | undefined,
): SequenceDiagramRow {
  const { kind, of, owner } = turn;
  // Event descriptions, which are part of trace hashes, write an undefined response as "done".
  const description = turn.tell().replace(/ ⇒ done$/, ' ⇒ undefined');
  const delayNote = lateMs > 1 ? `, ${formatDuration(lateMs)} later` : '';
  const concurrencyNote = ticks === null ? '' : ', concurrently';
  const faultNote = mishap === null ? '' : `, ${FAULT_LABELS[mishap]}`;
  return {
    client: columnOf(owner),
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

const FAULT_LABELS = {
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

/** Formats the outcome of a call as its client saw it. */
function formatOutcome({ type, output, note }: Pick<RunEvent, 'type' | 'output' | 'note'>): string {
  if (type === 'info') return `${note ?? ''}: may or may not have taken effect`;
  if (isThrown(output)) return `throws ${output.throws}`;
  return formatValue(output);
}
