/**
 * Implements `porcupine-ts convert`, which reads a history in one format and writes it in another.
 */

import { OUTPUT_FORMATS } from '../internal/formats.ts';
import type { OutputFormat } from '../internal/formats.ts';
import { textChunks } from '../internal/text.ts';
import { readOptionsOf } from './arguments.ts';
import type { ReadFlags } from './flags.ts';
import { printData, warn } from './io.ts';
import type { Io } from './io.ts';
import { resolveInputs } from './load.ts';
import { Refusal } from './errors.ts';
import { formatNote } from './remarks.ts';
import { runJob } from './run-job.ts';
import { saveHistory } from './save.ts';

interface ConvertFlags extends ReadFlags {
  readonly to?: OutputFormat;
  readonly out?: string;
  readonly json?: true;
}

/**
 * Throws `Refusal` for invalid arguments or file errors, and `FormatError` if the history cannot be
 * parsed or converted. Throws `AmbiguityError` if the output would settle an open verdict.
 */
export async function convertCommand(
  io: Io,
  files: readonly string[],
  flags: ConvertFlags,
): Promise<void> {
  const { to, out } = flags;
  const readOptions = readOptionsOf(flags);
  if (to === undefined) {
    const formatList = OUTPUT_FORMATS.join(', ');
    throw new Refusal('arguments', `convert requires --to with one of ${formatList}`, '--to');
  }
  const [entry, second] = resolveInputs(io, files);
  if (entry === undefined || second !== undefined) {
    throw new Refusal(
      'arguments',
      'convert requires exactly one FILE, or - for standard input',
      '',
    );
  }
  const { content, warnings, notes } = await runJob(io, {
    job: 'convert',
    history: await entry.open(),
    options: { to, readOptions },
  });
  warn(io, [...warnings, ...notes.map(formatNote)]);
  if (flags.json) warn(io, ['--json has no effect on the output of convert, only on errors']);
  if (out === undefined) await printData(io, textChunks(content));
  else await saveHistory(out, content);
}
