// `linlab check` checks a history recorded by any tool against a sequential specification.

import type { SpecName } from '../../schemas/specs.ts';
import type { Context } from '../io/context.ts';
import { readText } from '../../runner/files.ts';
import { parseRenameFlag } from '../history/foreign-history.ts';
import type { HistoryFlags } from '../history/history-check.ts';
import {
  checkHistoryText,
  printCheckedHistory,
  checkOptionsFromFlags,
} from '../history/history-check.ts';

export interface CheckFlags extends HistoryFlags {
  readonly spec: SpecName;
  readonly nil?: 'absent' | 'anything';
  readonly rename?: string;
}

export async function checkCommand(
  { io, setExitCode }: Context,
  file: string,
  flags: CheckFlags,
): Promise<void> {
  const { spec, nil, rename } = flags;
  const name = file === '-' ? 'standard input' : file;
  const result = checkHistoryText(
    await readText(io, file),
    name,
    spec,
    checkOptionsFromFlags(flags),
    { ...(nil && { nil }), ...(rename !== undefined && { rename: parseRenameFlag(rename) }) },
  );
  setExitCode(printCheckedHistory(io, result, flags));
}
