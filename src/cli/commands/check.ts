// `linlab check` checks a history recorded by any tool against a sequential specification.

import { openSource, parseOutcomes } from 'linlab/porcupine/formats';
import { parseKey, parseNames, parseRename } from 'linlab/porcupine/internal/formats';
import type { ReadOptions } from 'linlab/porcupine/formats';
import type { ModelName, PlainValue } from 'linlab/porcupine/internal/formats';
import { parseExactly } from 'linlab/porcupine/internal/text';
import { CliError } from '../../runner/errors.ts';
import { SPECS } from '../../schemas/specs.ts';
import type { Context } from '../io/context.ts';
import type { ExitCode } from '../../runner/exit-codes.ts';
import type { HistoryTask } from '../history/history-input.ts';
import { checkInput, readChunks } from '../history/history-input.ts';
import type { Io } from '../io/io.ts';
import { printStderr } from '../io/io.ts';
import { checkForeignHistory, isForeignHistory } from '../history/foreign-history.ts';
import type { HistoryFlags } from '../history/history-check.ts';
import {
  checkLinlabText,
  printCheckedHistory,
  checkOptionsFromFlags,
} from '../history/history-check.ts';

export interface CheckFlags
  extends
    HistoryFlags,
    Pick<ReadOptions, 'nil' | 'failures' | 'order' | 'independent' | 'returns'> {
  readonly spec?: ModelName;
  readonly initial?: string;
  readonly key?: string;
  readonly skip?: string;
  readonly rename?: string;
  readonly outcomes?: string;
}

export async function checkCommand(
  { io, setExitCode }: Context,
  file: string,
  flags: CheckFlags,
): Promise<void> {
  setExitCode(await checkInput(io, file, { command: 'check', flags }, checkHistory));
}

function parseInitial(text: string): PlainValue {
  try {
    return parseExactly(text) as PlainValue;
  } catch {
    throw new CliError(
      'arguments',
      `--initial must be JSON, such as 0 or '""', but received "${text}"`,
      '--initial',
    );
  }
}

/** Parses the value of `--rename` or `--outcomes`. Throws CliError if it is invalid. */
function parseMappingFlag<T>(flag: string, parse: (text: string) => T, text: string): T {
  try {
    return parse(text);
  } catch (error) {
    throw new CliError('arguments', `${flag} ${(error as RangeError).message}`, flag);
  }
}

function readOptionsOf(flags: CheckFlags): ReadOptions {
  const { nil, failures, order, independent, rename, outcomes, initial, key, skip, returns } =
    flags;
  return {
    ...(initial !== undefined && { initial: parseInitial(initial) }),
    ...(nil && { nil }),
    ...(rename !== undefined && { rename: parseMappingFlag('--rename', parseRename, rename) }),
    ...(failures && { failures }),
    ...(order && { order }),
    ...(returns && { returns }),
    ...(key !== undefined && { key: parseKey(key) }),
    ...(skip !== undefined && { skip: parseNames(skip) }),
    ...(independent !== undefined && { independent }),
    ...(outcomes !== undefined && {
      outcomes: parseMappingFlag('--outcomes', parseOutcomes, outcomes),
    }),
  };
}

/** The explanation of a history with this many operations can take seconds. */
const LONG_HISTORY = 100;

/** linlab writes `format` as the first field. */
const RUN_RECORD = /^\s*\{\s*"format"\s*:\s*"linlab\/(?:system-)?run@/;

export function checkHistory(io: Io, task: HistoryTask<CheckFlags>): ExitCode {
  const { name, flags } = task;
  const readOptions = readOptionsOf(flags);
  const checkOptions = {
    ...checkOptionsFromFlags(flags),
    onViolation(operations: number): void {
      if (operations >= LONG_HISTORY && flags.json !== true)
        printStderr(io, `${name} is not linearizable; looking for the conflicting operations`);
    },
  };
  const text = (): Iterable<string> => readChunks(task);
  const [head = ''] = text();
  if (RUN_RECORD.test(head)) {
    const message = `${name} is the record of a run, not a history. Use "linlab recheck" to check it.`;
    throw new CliError('input', message, name);
  }
  const source = openSource(name, text);
  if (isForeignHistory(source)) {
    const options = { ...readOptions, ...(flags.spec && { model: flags.spec }) };
    return printCheckedHistory(io, checkForeignHistory(source, options, checkOptions), flags);
  }
  // Only linlab can read its own format in full, with YAML, multi-key operations and watches.
  const spec = SPECS.find((each) => each === flags.spec);
  if (spec === undefined) {
    const message = `${name} is in no other tool's format, and a history in linlab's format needs --spec with one of ${SPECS.join(', ')}`;
    throw new CliError('arguments', message, '--spec');
  }
  const checked = checkLinlabText(text, name, spec, checkOptions);
  const unused = Object.keys(readOptions).map(
    (option) => `--${option} has no effect: the linlab format does not use it`,
  );
  return printCheckedHistory(
    io,
    { ...checked, warnings: [...unused, ...(checked.warnings ?? [])] },
    flags,
  );
}
