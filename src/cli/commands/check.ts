// `linlab check` checks a history recorded by any tool against a sequential specification.

import { parseOutcomes, parseRename } from 'linlab/porcupine/formats';
import type { SpecName } from '../../schemas/specs.ts';
import type { Context } from '../io/context.ts';
import type { ExitCode } from '../../runner/exit-codes.ts';
import type { HistoryTask } from '../history/history-input.ts';
import { checkInput, readChunks } from '../history/history-input.ts';
import type { Io } from '../io/io.ts';
import { parseInitial, parseMappingFlag } from '../history/foreign-history.ts';
import type { HistoryFlags } from '../history/history-check.ts';
import {
  checkHistoryText,
  printCheckedHistory,
  checkOptionsFromFlags,
} from '../history/history-check.ts';

export interface CheckFlags extends HistoryFlags {
  readonly spec: SpecName;
  readonly nil?: 'absent' | 'anything';
  readonly initial?: string;
  readonly rename?: string;
  readonly outcomes?: string;
  readonly failures?: 'observed' | 'ignored';
}

export async function checkCommand(
  { io, setExitCode }: Context,
  file: string,
  flags: CheckFlags,
): Promise<void> {
  setExitCode(await checkInput(io, file, { command: 'check', flags }, checkHistory));
}

export function checkHistory(io: Io, task: HistoryTask<CheckFlags>): ExitCode {
  const { name, flags } = task;
  const { spec, nil, failures, rename, outcomes, initial } = flags;
  const result = checkHistoryText(
    () => readChunks(task),
    name,
    spec,
    checkOptionsFromFlags(flags),
    {
      ...(initial !== undefined && { initial: parseInitial(initial) }),
      ...(nil && { nil }),
      ...(rename !== undefined && { rename: parseMappingFlag('--rename', parseRename, rename) }),
      ...(failures && { failures }),
      ...(outcomes !== undefined && {
        outcomes: parseMappingFlag('--outcomes', parseOutcomes, outcomes),
      }),
    },
    flags.strict,
  );
  return printCheckedHistory(io, result, flags);
}
