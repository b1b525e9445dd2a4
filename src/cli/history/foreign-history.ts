// Checks the weaker guarantees on histories that other tools have written.

import {
  checkFile,
  FormatError,
  openSource,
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
import type { LoadedFile } from 'linlab/porcupine/internal/check';
import { InputError } from '../../base/input-error.ts';
import { CliError } from '../../runner/errors.ts';
import { detectFileKind } from '../../runner/load/load-file.ts';
import { SPECS } from '../../schemas/specs.ts';
import type { CheckedHistory, HistoryCheckOptions } from './history-check.ts';
import { checkLinlabText, STATES_MAX, withoutVerdict } from './history-check.ts';
import { readChunks } from './history-input.ts';

export function hasLinlabFormat(file: LoadedFile): boolean {
  const [head = ''] = readChunks(file);
  if (detectFileKind(head) === 'history') return true;
  try {
    // This also finds a `format` that follows the events of a long history.
    return (
      detectFormat(
        openSource(file.name, () => readChunks(file)),
        '',
      ) === 'linlab'
    );
  } catch (error) {
    if (error instanceof FormatError) return false;
    throw error;
  }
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

/** Parses and checks a history in another tool's format. Throws InputError or CliError. */
export function checkForeignHistory(
  source: Source,
  readOptions: ReadOptions,
  checkOptions: HistoryCheckOptions,
): CheckedHistory {
  const { name } = source;
  try {
    return checkGuarantees(name, readSources([source], readOptions), checkOptions);
  } catch (error) {
    if (error instanceof InitialValueError)
      throw new CliError('arguments', error.message, '--initial');
    if (!(error instanceof FormatError)) throw error;
    const { line, column, expected, message } = error;
    const text = message.slice(`${name}:${String(line)}:${String(column)}: `.length);
    throw new InputError(name, [{ line, column, field: '', expected, text }]);
  }
}
