// `linlab tables` exports the tables of a report as CSV or JSON.

import { dirname, join } from 'node:path';
import { stringify } from 'csv-stringify/sync';
import { pluralize } from '../../base/numbers.ts';
import type { RunRecord } from '../../lab/run/record.ts';
import type { SystemUnderTest } from '../../lab/run/system.ts';
import { defaultHost } from '../../lab/run/system.ts';
import type { DataTable } from '../../report/report.ts';
import {
  campaignTables,
  compareCampaigns,
  displayLabel,
  qualifyColumns,
  runTables,
  mutationTable,
} from '../../report/report.ts';
import { CliError } from '../../runner/errors.ts';
import type { MutationBenchmarkOutput } from '../../schemas/mutation-benchmark.ts';
import { parseMutationBenchmark } from '../../schemas/mutation-benchmark.ts';
import { loadCampaignSummary } from '../../runner/campaign/summary.ts';
import type { Context } from '../io/context.ts';
import { findRegressions } from '../mutants/mutation-baseline.ts';
import { executeOnce } from '../../lab/replay/execute.ts';
import { isFolder, readText } from '../../runner/files.ts';
import type { Io } from '../io/io.ts';
import { print, printData, warnNoEffect } from '../io/io.ts';
import { findingReport, MODULE_PLACEHOLDER } from '../../runner/report-parts.ts';
import { detectFileKind, loadReportable, loadScenarioSystem } from '../../runner/load/load-file.ts';
import { withPlugin } from '../../builtin/reports.ts';
import { RESULT_FILE } from '../../runner/campaign/layout.ts';
import { saveTables } from '../output/save-tables.ts';

export type TableFormat = 'csv' | 'json';

export interface TablesFlags {
  readonly format: TableFormat;
  readonly table?: string;
  readonly out?: string;
  readonly baseline?: string;
  readonly system?: string;
}

/**
 * Formats a table as CSV (RFC 4180). A history can contain arbitrary names and values, so cells
 * that a spreadsheet would treat as formulas are prefixed with an apostrophe (OWASP, CSV
 * injection).
 */
function toCsv({ columns, rows }: DataTable): string {
  return stringify([columns, ...rows], { escape_formulas: true, record_delimiter: '\r\n' });
}

/**
 * Formats a table as a JSON array with one object per row, keyed by column name. A table that
 * compares two campaigns has several columns named `second`. Each of those is also written under a
 * unique key, such as `p50 (ms), second`.
 */
function toJson({ columns, rows }: DataTable): string {
  const keys = [...columns.entries(), ...qualifyColumns(columns).entries()];
  const objects = rows.map((row) =>
    Object.fromEntries(keys.map(([index, key]) => [key, row[index] ?? null])),
  );
  return `${JSON.stringify(objects, null, 2)}\n`;
}

const formatTable = (table: DataTable, format: TableFormat): string =>
  format === 'csv' ? toCsv(table) : toJson(table);

function warnAboutSystem(io: Io, { system }: TablesFlags): void {
  if (system !== undefined)
    warnNoEffect(io, '--system', 'it applies only when the input is a scenario');
}

async function loadTables(
  io: Io,
  inputPath: string,
  flags: TablesFlags,
): Promise<readonly DataTable[]> {
  const file =
    inputPath !== '-' && isFolder(io, inputPath) ? join(inputPath, RESULT_FILE) : inputPath;
  if (file !== '-') {
    const text = await readText(io, file);
    if (detectFileKind(text) === 'zoo') {
      warnAboutSystem(io, flags);
      return [await buildBenchmarkTable(io, parseMutationBenchmark(text, file), flags)];
    }
  }
  if (flags.baseline !== undefined) {
    const text = `--baseline applies only to the results of linlab mutants --out, but ${file} is a different kind of file`;
    throw new CliError('arguments', text, '--baseline');
  }
  const input = await loadReportable(io, file);
  if (input.kind !== 'scenario') warnAboutSystem(io, flags);
  switch (input.kind) {
    case 'campaign':
      return campaignTables(await loadCampaignSummary(io, dirname(file)));
    case 'run':
      return buildRunTables(io, file, input.record);
    case 'scenario': {
      const system = await loadScenarioSystem(io, file, input.scenario, flags.system);
      return buildRunTables(
        io,
        file,
        await executeOnce(system, defaultHost(system), input.scenario),
        system,
      );
    }
    case 'race':
      throw new CliError('input', `${file} is a race failure, which has no tables`, file);
  }
}

/**
 * Builds the mutation benchmark's table as the HTML report shows it, with a comparison if
 * `--baseline` is set.
 */
async function buildBenchmarkTable(
  io: Io,
  zoo: MutationBenchmarkOutput,
  { baseline }: TablesFlags,
): Promise<DataTable> {
  if (baseline === undefined) return mutationTable({ zoo, before: null, worse: new Set() });
  const before = parseMutationBenchmark(await readText(io, baseline), baseline);
  const worse = new Set(findRegressions(zoo.rows, before.rows).keys());
  return mutationTable({ zoo, before: { zoo: before, name: baseline }, worse });
}

/** Builds a run's tables as the HTML report shows them, including the replica states. */
function buildRunTables(
  io: Io,
  file: string,
  record: RunRecord,
  system?: SystemUnderTest,
): readonly DataTable[] {
  const { extra } = findingReport(io, record, file, MODULE_PLACEHOLDER, system);
  return runTables(withPlugin(record), extra);
}

/** Builds the tables that compare two campaigns. */
async function buildComparisonTables(
  io: Io,
  firstDir: string,
  secondDir: string,
): Promise<readonly DataTable[]> {
  const first = await loadCampaignSummary(io, firstDir);
  const second = await loadCampaignSummary(io, secondDir);
  return compareCampaigns(first, second).tables;
}

function findTable(tables: readonly DataTable[], id: string): DataTable {
  const match = tables.find((table) => table.id === id);
  if (match !== undefined) return match;
  const available = tables.map((table) => table.id).join(', ');
  throw new CliError('arguments', `unknown table ${id}. Available tables: ${available}`, '--table');
}

export async function tablesCommand(
  { io }: Context,
  inputPath: string,
  secondDir: string | undefined,
  flags: TablesFlags,
): Promise<void> {
  const { format, table, out } = flags;
  if (secondDir !== undefined && flags.baseline !== undefined) {
    const text =
      '--baseline applies only to the results of linlab mutants. Omit it when comparing two campaigns';
    throw new CliError('arguments', text, '--baseline');
  }
  if (secondDir !== undefined) warnAboutSystem(io, flags);
  if (format !== 'csv' && table === undefined && out === undefined) {
    warnNoEffect(io, '--format', 'the tables are only listed; add --table or --out');
  }
  const all =
    secondDir === undefined
      ? await loadTables(io, inputPath, flags)
      : await buildComparisonTables(io, inputPath, secondDir);
  const selectedTables = table === undefined ? all : [findTable(all, table)];
  if (out !== undefined) {
    const files = selectedTables.map(
      (each) => [`${each.id}.${format}`, formatTable(each, format)] as const,
    );
    await saveTables(io, out, new Map(files));
    for (const [name] of files) print(io, join(out, name));
    return;
  }
  for (const dataTable of selectedTables) {
    if (table === undefined) {
      print(
        io,
        `${dataTable.id}: ${displayLabel(dataTable.title)}, ${pluralize(dataTable.rows.length, 'row')}`,
      );
    } else printData(io, formatTable(dataTable, format));
  }
}
