// Checks a saved run, a history in linlab's format, or a weaker guarantee.

import { openSource } from 'linlab/porcupine/formats';
import { checkArgumentsOf } from 'linlab/porcupine/internal/check';
import { wholeText } from '../../lab/scenario/parse-document.ts';
import { CliError } from '../../runner/errors.ts';
import type { ExitCode } from '../../runner/exit-codes.ts';
import { detectFileKind } from '../../runner/load/load-file.ts';
import type { SpecName } from '../../schemas/specs.ts';
import { SPECS } from '../../schemas/specs.ts';
import type { Io } from '../io/io.ts';
import { printStderr } from '../io/io.ts';
import { checkForeignHistory, hasLinlabFormat } from './foreign-history.ts';
import type { HistoryCheckOptions } from './history-check.ts';
import { checkLinlabText, DEFAULT_CHECK_OPTIONS, printCheckedHistory } from './history-check.ts';
import type { HistoryTask } from './history-input.ts';
import { readChunks } from './history-input.ts';
import { checkSavedRun } from './saved-run.ts';

/** The explanation of a history with this many operations can take seconds. */
const LONG_HISTORY = 100;

/** Chooses the schema of the events. With the wrong one, parsing fails. */
function specOf({ name, flags: { model } }: HistoryTask, head: string): SpecName {
  const isRegister = /\bkind\W+(?:read|write|cas)\b/.test(head) && !/\bkey["']?\s*:/.test(head);
  const spec = SPECS.find((each) => each === (model ?? (isRegister ? 'cas-register' : 'kv')));
  if (spec !== undefined) return spec;
  const message = `${name}: this --guarantee needs --model with one of ${SPECS.join(', ')}`;
  throw new CliError('arguments', message, '--model');
}

export function checkHistory(io: Io, task: HistoryTask): ExitCode {
  const { name, flags } = task;
  const { guarantee, clients } = flags;
  const { readOptions, limits } = checkArgumentsOf(flags);
  const givenOptions: Partial<HistoryCheckOptions> = {
    ...(guarantee && { guarantees: guarantee }),
    ...(clients !== undefined && { sessionOf: (process) => process % clients }),
    statesMax: limits.maxStates ?? null,
  };
  const unusedFlags = (used: readonly string[]): string[] =>
    Object.keys(readOptions)
      .filter((option) => !used.includes(option))
      .map((option) => `--${option} has no effect on this check`);

  const text = (): Iterable<string> => readChunks(task);
  const [head = ''] = text();
  const headKind = detectFileKind(head);
  // The start of a long run can have the `format` of its scenario.
  const kind = headKind === 'scenario' ? detectFileKind(wholeText(text)) : headKind;
  if (kind === 'run') return checkSavedRun(io, task, givenOptions, unusedFlags([]));
  if (kind !== 'history' && kind !== 'unknown') {
    const message = `check needs a history or a run record, but ${name} is neither. To run a scenario, use linlab replay`;
    throw new CliError('input', message, name);
  }

  const options: HistoryCheckOptions = {
    ...DEFAULT_CHECK_OPTIONS,
    ...givenOptions,
    onViolation(operations) {
      if (operations >= LONG_HISTORY && flags.json !== true)
        printStderr(io, `${name} is not linearizable; looking for the conflicting operations`);
    },
  };
  const checked = hasLinlabFormat(task)
    ? {
        ...checkLinlabText(text, name, specOf(task, head), options),
        warnings: unusedFlags(['model']),
      }
    : checkForeignHistory(openSource(name, text), readOptions, options);
  return printCheckedHistory(io, checked, flags);
}
