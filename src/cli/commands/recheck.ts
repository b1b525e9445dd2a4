// `linlab recheck` runs the checker on a saved history or run record, without running the system.

import type { CheckableOutcome, RunCheckResult } from '../../lab/run/check-run.ts';
import { sessionMapping } from '../../lab/run/guarantees.ts';
import { LINEARIZABLE } from '../../lab/scenario/guarantee.ts';
import { parseHistory, parseRun } from '../../builtin/formats.ts';
import { CliError } from '../../runner/errors.ts';
import type { Context } from '../io/context.ts';
import { wholeText } from '../../lab/scenario/parse-document.ts';
import type { ExitCode } from '../../runner/exit-codes.ts';
import type { HistoryTask } from '../history/history-input.ts';
import { checkInput, readChunks } from '../history/history-input.ts';
import type { Io } from '../io/io.ts';
import { printStderr } from '../io/io.ts';
import type { HistoryFlags, HistoryCheckOptions } from '../history/history-check.ts';
import {
  checkKvHistory,
  printCheckedHistory,
  checkOptionsFromFlags,
} from '../history/history-check.ts';
import { detectFileKind } from '../../runner/load/load-file.ts';
import { extendedModelOf, keyValueChecks } from '../../builtin/systems.ts';
import { KV_KINDS } from '../../lab/narrative/key-value.ts';
import { NO_MODEL } from '../../lab/run/operations.ts';

interface SavedRun extends CheckableOutcome {
  /** The check result saved in the run record, or null for a plain history. */
  readonly originalResult: RunCheckResult | null;
  /** The guarantees and sessions that the original check used. */
  readonly checkOptions?: HistoryCheckOptions;
}

/**
 * A run record does not name its sequential model, so `recheck` can only assume the key-value model.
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
  const text = `recheck supports only the key-value model, but ${file} has the operation ${JSON.stringify(unsupported.input)}. To use the system's own model, run linlab replay with --system`;
  throw new CliError('input', text, file);
}

function parseSavedRun(text: () => Iterable<string>, file: string): SavedRun {
  const [head = ''] = text();
  const kind = detectFileKind(head);
  switch (kind === 'history' || kind === 'run' ? kind : detectFileKind(wholeText(text))) {
    case 'run': {
      const { judgement, scenario, ...savedRun } = parseRun(wholeText(text), file);
      const savedGuarantees = judgement.guarantees?.map(({ guarantee }) => guarantee);
      const checkOptions = {
        guarantees: savedGuarantees ?? LINEARIZABLE,
        sessionOf: sessionMapping(scenario),
        statesMax: null,
      };
      return { ...savedRun, ...modelFor(savedRun, file), originalResult: judgement, checkOptions };
    }
    case 'scenario':
    case 'campaign':
    case 'race':
    case 'zoo': {
      const hint = 'To run a scenario, use linlab replay';
      throw new CliError(
        'input',
        `recheck needs a history or a run record, but ${file} is neither. ${hint}`,
        file,
      );
    }
    case 'history':
    case 'unknown':
      return { history: parseHistory(text, file, 'kv'), failures: [], originalResult: null };
  }
}

export async function recheckCommand(
  { io, setExitCode }: Context,
  file: string,
  flags: HistoryFlags,
): Promise<void> {
  setExitCode(await checkInput(io, file, { command: 'recheck', flags }, recheckHistory));
}

export function recheckHistory(io: Io, task: HistoryTask<HistoryFlags>): ExitCode {
  const { name, flags } = task;
  const savedRun = parseSavedRun(() => readChunks(task), name);
  const { history, originalResult, checkOptions } = savedRun;
  const options = checkOptionsFromFlags(flags, checkOptions);
  const { output } = checkKvHistory(history, 'kv', options, {
    ...savedRun,
    ...keyValueChecks(history, originalResult),
  });
  const code = printCheckedHistory(io, { output, history }, flags);
  if (originalResult === null || originalResult.verdict === output.verdict) return code;
  if (flags.guarantee !== undefined || originalResult.gaveUp !== undefined) return code;
  printStderr(
    io,
    `the run record has a different verdict (${originalResult.verdict}). It was modified, or written by a different version of the checker`,
  );
  return code;
}
