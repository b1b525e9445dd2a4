// Checks histories written by other tools, with the pipeline of `porcupine-ts check`.

import type { Operation } from 'linlab/porcupine';
import {
  checkFile,
  explainFile,
  FormatError,
  readSources,
  reviewVerdict,
} from 'linlab/porcupine/formats';
import {
  detectFormat,
  InitialValueError,
  originalProcesses,
  streamHistory,
} from 'linlab/porcupine/internal/formats';
import type { HistoryFile, ReadOptions, Source } from 'linlab/porcupine/formats';
import { InputError } from '../../base/input-error.ts';
import { isLinearizabilityOnly } from '../../lab/scenario/guarantee.ts';
import { CliError } from '../../runner/errors.ts';
import { SPECS } from '../../schemas/specs.ts';
import type { CheckedHistory, HistoryCheckOptions } from './history-check.ts';
import {
  checkLinlabText,
  formatConflict,
  linearizabilityOutput,
  STATES_MAX,
  withoutVerdict,
} from './history-check.ts';

type Operations = readonly Operation<unknown, unknown>[];

export function isForeignHistory(source: Source): boolean {
  try {
    // Without a name, the extension of a blank file does not make it a history.
    return detectFormat(source, '') !== 'linlab';
  } catch (error) {
    if (error instanceof FormatError) return false;
    throw error;
  }
}

/** Returns the event index of an operation's call, as in the history converted to linlab's format. */
function invocationIndex(operations: Operations, id: number): number {
  const time = operations[id]?.call ?? 0;
  let index = 0;
  operations.forEach((other, otherId) => {
    if (other.call < time || (other.call === time && otherId < id)) index++;
    if (other.return !== null && other.return < time) index++;
  });
  return index;
}

function checkLinearizability(
  foreign: HistoryFile,
  { onViolation, statesMax }: HistoryCheckOptions,
): CheckedHistory {
  const limits = { maxStates: statesMax ?? STATES_MAX };
  const operations: Operations = foreign.operations;
  const checked = checkFile(foreign, { limits });
  if (checked.result.verdict === 'violation') onViolation?.(operations.length);
  const found = explainFile(foreign, checked, limits);
  const { conflict: core, notes, warnings } = found;
  const { verdict } = found.result;
  const conflict = core.map((id) => invocationIndex(operations, id));
  const summary = { spec: foreign.model, verdict, operations: operations.length, conflict };
  return {
    output: linearizabilityOutput(summary, found.anomaly, found.sentences),
    history: [],
    conflictLines: core
      .flatMap((id) => operations[id] ?? [])
      .map((operation, index) => formatConflict(operation, conflict[index] ?? 0)),
    foreign,
    notes,
    warnings,
  };
}

/** The weaker guarantees are defined for linlab's format, in which every key starts absent. */
function checkGuarantees(
  name: string,
  foreign: HistoryFile,
  checkOptions: HistoryCheckOptions,
): CheckedHistory {
  const spec = SPECS.find((each) => each === foreign.model);
  if (spec === undefined || foreign.isKeyed || (foreign.initial ?? null) !== null) {
    const message = `${name}: this --guarantee needs a key-value store or a single register, without an initial value. Omit --guarantee to check linearizability.`;
    throw new CliError('input', message, name);
  }
  if (foreign.checkedResults) {
    const message = `${name}: this --guarantee cannot check the results of updates. Use --returns ignored, or omit --guarantee to check linearizability.`;
    throw new CliError('arguments', message, '--returns');
  }
  const check = (history: HistoryFile, maxStates?: number): CheckedHistory => {
    // In linlab's format, a client needs another number while one of its calls is open.
    const clients = originalProcesses(history);
    const statesMax = checkOptions.statesMax ?? maxStates ?? null;
    return checkLinlabText(() => streamHistory(history, 'linlab'), name, spec, {
      ...checkOptions,
      sessionOf: (process) => checkOptions.sessionOf(clients.get(process) ?? process),
      statesMax,
    });
  };
  const checked = check(foreign);
  const open = reviewVerdict(foreign, checked.output.verdict, {
    check(other, maxStates) {
      if ((other.initial ?? null) !== null || other.isKeyed) return 'unknown';
      if (other.model === spec && !other.checkedResults)
        return check(other, maxStates).output.verdict;
      // Linearizability implies every weaker guarantee.
      const limits = { maxStates: checkOptions.statesMax ?? STATES_MAX };
      const isLinearizable = checkFile(other, { limits }).result.verdict === 'linearizable';
      return isLinearizable && checked.output.verdict !== 'violation'
        ? checked.output.verdict
        : 'unknown';
    },
  });
  const output = open ? withoutVerdict(checked.output, open.explanation) : checked.output;
  return { ...checked, output, foreign, warnings: foreign.warnings ?? [], notes: foreign.notes };
}

/** The checker's messages name the flag `--model`, which this command calls `--spec`. */
const withSpecFlag = (text: string): string => text.replaceAll(' --model', ' --spec');

/** Parses and checks a history in another tool's format. Throws InputError or CliError. */
export function checkForeignHistory(
  source: Source,
  readOptions: ReadOptions,
  checkOptions: HistoryCheckOptions,
): CheckedHistory {
  const { name } = source;
  try {
    const parsed = readSources([source], readOptions);
    const notes = parsed.notes.map(({ text, count }) => ({ text: withSpecFlag(text), count }));
    const foreign = { ...parsed, notes };
    return isLinearizabilityOnly(checkOptions.guarantees)
      ? checkLinearizability(foreign, checkOptions)
      : checkGuarantees(name, foreign, checkOptions);
  } catch (error) {
    if (error instanceof InitialValueError)
      throw new CliError('arguments', error.message, '--initial');
    if (!(error instanceof FormatError)) throw error;
    const { line, column, expected, message } = error;
    const text = withSpecFlag(message.slice(`${name}:${String(line)}:${String(column)}: `.length));
    throw new InputError(name, [{ line, column, field: '', expected, text }]);
  }
}
