// `linlab check` runs the `check` command of porcupine-ts. It adds what only linlab can check: saved
// runs, weaker guarantees, and its own histories with multi-key operations.

import { resolve } from 'node:path';
import * as checker from 'linlab/porcupine/internal/check';
import { isLinearizabilityOnly, LINEARIZABLE } from '../../lab/scenario/guarantee.ts';
import { CliError } from '../../runner/errors.ts';
import type { ExitCode } from '../../runner/exit-codes.ts';
import { detectFileKind } from '../../runner/load/load-file.ts';
import { SPECS } from '../../schemas/specs.ts';
import { checkerIo } from '../history/checker-io.ts';
import { hasLinlabFormat } from '../history/foreign-history.ts';
import { UNUSED_CLIENTS } from '../history/history-check.ts';
import type { HistoryFlags } from '../history/history-input.ts';
import { checkInput, readChunks } from '../history/history-input.ts';
import { checkHistory } from '../history/history-task.ts';
import type { Context } from '../io/context.ts';
import type { Io } from '../io/io.ts';

/** Only the checker's command implements these flags. */
const CHECKER_FLAGS = ['isolation', 'eventual', 'html', 'maxMs', 'maxMemory', 'explain'] as const;

const wantsWeakerGuarantee = ({ guarantee = LINEARIZABLE }: HistoryFlags): boolean =>
  !isLinearizabilityOnly(guarantee);

/** Commander sets `explain` by default. */
const checkerFlagsOf = ({ explain, ...flags }: HistoryFlags): string[] =>
  checker.givenFlags({ ...flags, ...(explain === false && { explain }) }, CHECKER_FLAGS);

function needsLinlab(
  file: checker.LoadedFile,
  flags: HistoryFlags,
  { readOptions: { model, ...readOptions } }: checker.CheckArguments,
): boolean {
  const [head = ''] = readChunks(file);
  const kind = detectFileKind(head);
  if (wantsWeakerGuarantee(flags) || (kind !== 'history' && kind !== 'unknown')) return true;
  // The checker reads single-key histories in linlab's format too, and rejects other operations.
  const needsChecker =
    checkerFlagsOf(flags).length > 0 ||
    Object.keys(readOptions).length > 0 ||
    (model !== undefined && !SPECS.some((spec) => spec === model));
  return !needsChecker && hasLinlabFormat(file);
}

async function checkInputs(
  io: Io,
  host: checker.Io,
  inputs: readonly checker.HistoryInput[],
  flags: HistoryFlags,
): Promise<ExitCode> {
  const args = checker.checkArgumentsOf(flags);
  const history = inputs.length === 1 ? await inputs[0]?.open() : undefined;
  const file = history?.files.length === 1 ? history.files[0] : undefined;
  if (history && file && needsLinlab(file, flags, args)) {
    const [flag] = checkerFlagsOf(flags);
    if (flag !== undefined) {
      const message = `${flag} applies neither to a saved run nor to a weaker --guarantee. Omit ${flag}.`;
      throw new CliError('arguments', message, flag);
    }
    return checkInput(io, { name: history.name, content: file.content, flags }, checkHistory);
  }
  if (wantsWeakerGuarantee(flags))
    throw new CliError('arguments', 'a weaker --guarantee needs exactly one file', '--guarantee');
  const warnings = [...args.warnings, ...(flags.clients === undefined ? [] : [UNUSED_CLIENTS])];
  const opened = history ? [{ name: history.name, open: () => Promise.resolve(history) }] : inputs;
  return checker.checkCommand(host, { ...args, warnings }, opened);
}

export async function checkCommand(
  { io, setExitCode }: Context,
  files: readonly string[],
  flags: HistoryFlags,
): Promise<void> {
  const host = checkerIo(io);
  // The checker resolves paths against the directory of the process.
  const paths = files.map((file) =>
    file === '-' || io.cwd === process.cwd() ? file : resolve(io.cwd, file),
  );
  try {
    setExitCode(await checkInputs(io, host, checker.resolveInputs(host, paths), flags));
  } catch (error) {
    const output = checker.toErrorOutput(error);
    if (output.code === 'internal') throw error;
    setExitCode(checker.printError(host, output, flags.json === true));
  }
}
