// `linlab mutants --correct-variants` counts false alarms. It tests versions of kvpaxos that are
// modified like the mutants but have no bug.

import { pluralize, formatDecimal } from '../../base/numbers.ts';
import type { SystemUnderTest } from '../../lab/run/system.ts';
import { DEFAULT_LIMITS } from '../../lab/generate/generate.ts';
import type { Strategy } from '../../lab/generate/strategies.ts';
import { countAlarms } from '../../lab/benchmark/false-alarms.ts';
import { CliError } from '../../runner/errors.ts';
import type { CorrectVariantRow, CorrectVariantsOutput } from '../../schemas/mutation-benchmark.ts';
import type { KvpaxosSystem } from '../../kvpaxos/testing/system.ts';
import { SYSTEMS } from '../../kvpaxos/testing/registry.ts';
import { makeInterruptible } from '../../runner/event-loop-yield.ts';
import type { Context } from '../io/context.ts';
import type { ExitCode } from '../../runner/exit-codes.ts';
import { EXIT } from '../../runner/exit-codes.ts';
import { writeText } from '../../runner/files.ts';
import type { Io } from '../io/io.ts';
import { colorsFor, print, printJson, printStderr } from '../io/io.ts';
import { checkOutput, jsonOfFormat } from '../../runner/own-output.ts';

export interface VariantFlags {
  readonly cases: number;
  readonly seed: number;
  readonly replicas: number;
  readonly strategy: readonly Strategy[];
  readonly out?: string;
  readonly json?: true;
}

/**
 * Returns the correct variants of the given mutants, plus any given systems that are themselves
 * correct variants. Throws CliError if the result would be empty.
 */
export function findCorrectVariants(systems: readonly SystemUnderTest[]): KvpaxosSystem[] {
  const names = new Set<string | null>(systems.map(({ name }) => name));
  const variants = SYSTEMS.filter(
    ({ name, twinOf }) => twinOf !== null && (names.has(twinOf) || names.has(name)),
  );
  if (variants.length > 0) return variants;
  const requestedNames = systems.map(({ name }) => name).join(', ');
  const text = `there is no correct variant of ${requestedNames}. Run linlab systems to list the correct variants`;
  throw new CliError('arguments', text, '--correct-variants');
}

const shortName = (name: string): string => name.replace(/^kvpaxos:/, '');

function describeAlarms({ alarms }: CorrectVariantRow, { seed, replicas }: VariantFlags): string[] {
  return alarms.map(
    (alarm) =>
      `false alarm: ${alarm.signature} in case ${String(alarm.case)} of seed ${String(seed)} with ${String(replicas)} replicas`,
  );
}

function printRows(io: Io, rows: readonly CorrectVariantRow[], flags: VariantFlags): void {
  const colors = colorsFor(io, io.stdout);
  const width = Math.max(0, ...rows.map(({ system }) => shortName(system).length));
  for (const row of rows) {
    const { system, twinOf, cases, alarms, unknown } = row;
    const unknownSuffix = unknown === 0 ? '' : `, ${formatDecimal(unknown)} unknown`;
    print(
      io,
      `${shortName(system).padEnd(width)}  ${pluralize(cases, 'case')}, ${pluralize(alarms.length, 'false alarm')}${unknownSuffix}; correct variant of ${shortName(twinOf)}`,
    );
    for (const line of describeAlarms(row, flags)) print(io, colors.red(line));
  }
  const sum = (valueOf: (row: CorrectVariantRow) => number): number =>
    rows.reduce((subtotal, row) => subtotal + valueOf(row), 0);
  const total = pluralize(
    sum(({ cases }) => cases),
    'case',
  );
  const alarms = sum((row) => row.alarms.length);
  print(
    io,
    `\n${pluralize(rows.length, 'correct variant')}: ${total}, ${pluralize(alarms, 'false alarm')}`,
  );
}

function exitCodeOf(rows: readonly CorrectVariantRow[]): ExitCode {
  if (rows.some(({ alarms }) => alarms.length > 0)) return EXIT.violation;
  return rows.some(({ unknown }) => unknown > 0) ? EXIT.unknown : EXIT.linearizable;
}

/**
 * Runs generated cases on each correct variant and prints the false alarms. If interrupted, prints
 * the results so far.
 */
export async function measureFalseAlarms(
  { io, setExitCode }: Context,
  variants: readonly KvpaxosSystem[],
  flags: VariantFlags,
): Promise<void> {
  const { seed, replicas, cases, strategy: strategies } = flags;
  checkOutput(io, flags.out, jsonOfFormat('linlab/twins@1'), '--out');
  const signal = io.listenForInterrupt();
  const limits = { ...DEFAULT_LIMITS, strategies };
  const rows: CorrectVariantRow[] = [];
  for (const variant of variants) {
    if (signal.aborted) break;
    const settings = { seed, replicas, limits, cases, signal };
    const count = await countAlarms(makeInterruptible(variant), settings);
    rows.push({
      system: variant.name,
      twinOf: variant.twinOf ?? '',
      ...count,
      alarms: [...count.alarms],
    });
    if (flags.json !== true) {
      const position = `${String(rows.length)} of ${String(variants.length)}`;
      printStderr(
        io,
        `${position}: ${shortName(variant.name)}, ${pluralize(count.alarms.length, 'false alarm')}`,
      );
    }
  }
  const output: CorrectVariantsOutput = { format: 'linlab/twins@1', seed, cases, replicas, rows };
  if (flags.out !== undefined) writeText(io, flags.out, `${JSON.stringify(output, null, 2)}\n`);
  if (flags.json === true) printJson(io, output);
  else printRows(io, rows, flags);
  setExitCode(signal.aborted ? EXIT.interrupted : exitCodeOf(rows));
}
