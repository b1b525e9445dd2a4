// Builds the tables of a run for export, with the same columns as the report.

import type { Cell, DataTable } from './data-table.ts';
import { longestPrefixRows, RUN_COLUMNS } from './timeline.ts';
import { GUARANTEE_COLUMNS, guaranteeRows } from '../sections/guarantees.ts';
import type { RunReportOptions } from '../sections/run.ts';
import { buildRunViews } from '../run-views.ts';
import { messageCells, operationCells } from '../view/rows.ts';
import type { RunView } from '../view/run-view.ts';
import { withSharedSteps } from '../view/step-navigation.ts';
import type { RunDivergence } from '../view/divergence.ts';
import type { StateChanges, StepLog } from '../view/step-log.ts';
import { parsePath } from '../view/step-log.ts';
import type { ReportedRun } from '../plugin.ts';

type Rows = readonly (readonly Cell[])[];

function faultRows({ faults }: RunView): Rows {
  return faults.map(({ id, kind, sentence, fromMs, toMs, begun }) => {
    return [id, kind, sentence, begun ? fromMs : null, begun ? toMs : null];
  });
}

function eventRows({ periods, events }: RunView): Rows {
  const intervals = periods.map(({ lane, label, fromMs, toMs }): Cell[] => {
    return [fromMs, lane, `${lane} ${label}, until ${String(toMs)} ms`];
  });
  const instants = events.map(({ lane, atMs, sentence }): Cell[] => [atMs, lane, sentence]);
  return [...intervals, ...instants].sort(([left], [right]) => Number(left) - Number(right));
}

function configurationRows({ configurations }: RunView): Rows {
  if (configurations.length < 2) return [];
  return configurations.map(({ number, sentence, atMs, lane }) => [number, sentence, atMs, lane]);
}

const STEP_COLUMNS = [
  'Step',
  'At (ms)',
  'Where',
  'What',
  'Detail',
  'What comes of it',
  'What broke',
];
const STATE_COLUMNS = ['Step', 'Where', 'Kept', 'Group', 'Row', 'Value'];

/**
 * Returns a row for each state entry that a step changed. A value stays in effect until a later row
 * changes the same entry.
 */
function changedRows(step: number, changes: Readonly<Record<string, StateChanges>>): Cell[][] {
  return Object.entries(changes).flatMap(([lane, changed]) =>
    Object.entries(changed).map(([path, value]): Cell[] => {
      const { isDisk, group, label } = parsePath(path);
      return [step, lane, isDisk ? 'on disk' : 'in memory', group, label, value];
    }),
  );
}

function stepTables(stepLog: StepLog | null): DataTable[] {
  if (stepLog === null) return [];
  const { from, base, steps } = stepLog;
  const stepRows = steps.map(({ atMs, lane, sentence, detail, effects, broken }, index): Cell[] => {
    return [from + index + 1, atMs, lane, sentence, detail, effects.join('; '), broken];
  });
  const states = steps.flatMap(({ changes }, index) => changedRows(from + index + 1, changes));
  return [
    { id: 'steps', title: 'Steps', columns: STEP_COLUMNS, rows: stepRows },
    {
      id: 'states',
      title: 'States by step',
      columns: STATE_COLUMNS,
      rows: [...changedRows(from, base), ...states],
    },
  ];
}

function divergenceTable(divergence: RunDivergence | null, names: readonly string[]): DataTable[] {
  const rows = (divergence?.rows ?? []).map(({ lane, label, actual, baseline }): Cell[] => {
    return [`${lane} ${label}`, actual, baseline];
  });
  const columns = ['State after this step', ...names];
  return [{ id: 'parting', title: 'First divergence from unmodified kvpaxos', columns, rows }];
}

/**
 * Builds the tables of one run, including its steps if they are available. The export format names
 * the client column `Process`.
 */
function tablesOfView(record: ReportedRun, view: RunView, stepLog: StepLog | null): DataTable[] {
  const overrides = view.overrides.map(({ id, sentence, messages }): Cell[] => {
    return [id, sentence, messages.join(' ')];
  });
  const rows = {
    Operations: view.operations.map(operationCells),
    'Longest beginning': longestPrefixRows(view).map(({ cells }) => cells),
    Faults: faultRows(view),
    Overrides: overrides,
    Configurations: configurationRows(view),
    Replicas: eventRows(view),
    Messages: view.messages.map(messageCells),
  };
  const guarantees = {
    id: 'guarantees',
    title: 'Guarantees',
    columns: GUARANTEE_COLUMNS,
    rows: guaranteeRows(record),
  };
  const others = Object.entries(RUN_COLUMNS).map(([title, columns]) => ({
    id: title.toLowerCase().replaceAll(' ', '-'),
    title,
    columns: columns.map((column) => (column === 'Client' ? 'Process' : column)),
    rows: rows[title as keyof typeof RUN_COLUMNS],
  }));
  return [guarantees, ...others, ...stepTables(stepLog)];
}

const stepLogOf = ({ stepping }: RunView): StepLog | null =>
  stepping.kind === 'none' ? null : stepping.stepLog;

/**
 * Builds the tables of the baseline run, which executes the mutant's scenario on unmodified
 * kvpaxos.
 */
function baselineTables(
  baseline: ReportedRun,
  view: RunView,
  mutantLog: StepLog | null,
): DataTable[] {
  const baselineLog = stepLogOf(view);
  const stepLog = baselineLog === null ? null : withSharedSteps(baselineLog, mutantLog);
  return tablesOfView(baseline, view, stepLog).map((table) => ({
    ...table,
    id: `sound-${table.id}`,
    title: `${table.title} on ${baseline.system}`,
  }));
}

/**
 * Returns all non-empty tables of a run. Includes the tables of the run on unmodified kvpaxos and
 * the replica states if `extra` provides them. Throws `HistoryError` if the history is malformed.
 */
export function runTables(
  record: ReportedRun,
  extra: Pick<RunReportOptions, 'sound' | 'states'> = {},
): DataTable[] {
  const { view, baselineView, divergence } = buildRunViews(record, extra, 0, true);
  const { sound: baseline } = extra;
  const stepLog = stepLogOf(view);
  return [
    ...tablesOfView(record, view, stepLog),
    ...divergenceTable(divergence, [record.system, baseline?.system ?? '']),
    ...(baseline === undefined || baselineView === null
      ? []
      : baselineTables({ ...baseline, plugin: record.plugin }, baselineView, stepLog)),
  ].filter((table) => table.rows.length > 0);
}
