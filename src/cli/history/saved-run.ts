// Checks a run record again, without running the system.

import type { CheckableOutcome } from '../../lab/run/check-run.ts';
import { sessionMapping } from '../../lab/run/guarantees.ts';
import { LINEARIZABLE } from '../../lab/scenario/guarantee.ts';
import { parseRun } from '../../builtin/formats.ts';
import { CliError } from '../../runner/errors.ts';
import { wholeText } from '../../lab/scenario/parse-document.ts';
import type { ExitCode } from '../../runner/exit-codes.ts';
import type { HistoryTask } from './history-input.ts';
import { readChunks } from './history-input.ts';
import type { Io } from '../io/io.ts';
import { printStderr } from '../io/io.ts';
import type { HistoryCheckOptions } from './history-check.ts';
import { checkKvHistory, printCheckedHistory } from './history-check.ts';
import { extendedModelOf, keyValueChecks } from '../../builtin/systems.ts';
import { KV_KINDS } from '../../lab/narrative/key-value.ts';
import { NO_MODEL } from '../../lab/run/operations.ts';

/**
 * A run record does not name its sequential model, so this check can only assume the key-value model.
 * With other operations, it accepts every result if the run has another failure, and throws
 * CliError otherwise.
 */
function modelFor(
  { history, failures }: CheckableOutcome,
  file: string,
): Pick<CheckableOutcome, 'model'> {
  if (extendedModelOf(history) !== undefined) return {};
  const unsupported = history.find(
    ({ input }) => input && !(KV_KINDS.includes(input.kind) && 'key' in input),
  );
  if (unsupported === undefined) return {};
  if (failures.length > 0) return { model: NO_MODEL };
  const text = `the check of a saved run supports only the key-value model, but ${file} has the operation ${JSON.stringify(unsupported.input)}. To use the system's own model, run linlab replay with --system`;
  throw new CliError('input', text, file);
}

/** `givenOptions` replace the guarantees and sessions of the original check. */
export function checkSavedRun(
  io: Io,
  task: HistoryTask,
  givenOptions: Partial<HistoryCheckOptions>,
  warnings: readonly string[],
): ExitCode {
  const { name, flags } = task;
  const { judgement, scenario, ...run } = parseRun(
    wholeText(() => readChunks(task)),
    name,
  );
  const { history } = run;
  const options = {
    guarantees: judgement.guarantees?.map(({ guarantee }) => guarantee) ?? LINEARIZABLE,
    sessionOf: sessionMapping(scenario),
    statesMax: null,
    ...givenOptions,
  };
  const { output } = checkKvHistory(history, 'kv', options, {
    ...run,
    ...modelFor(run, name),
    ...keyValueChecks(history, judgement),
  });
  const code = printCheckedHistory(io, { output, history, warnings }, flags);
  if (judgement.verdict === output.verdict) return code;
  if (flags.guarantee !== undefined || judgement.gaveUp !== undefined) return code;
  printStderr(
    io,
    `the run record has a different verdict (${judgement.verdict}). It was modified, or written by a different version of the checker`,
  );
  return code;
}
