/**
 * Implements `porcupine-ts page`, which renders a saved race test failure as a standalone HTML
 * file.
 */

import { textChunks } from '../internal/text.ts';
import type { Arguments } from './arguments.ts';
import { EXIT } from './exit-codes.ts';
import type { ExitCode } from './exit-codes.ts';
import type { Io } from './io.ts';
import { print } from './io.ts';
import { resolveInputs } from './load.ts';
import { Refusal } from './errors.ts';
import { runJob } from './run-job.ts';
import { savePage } from './save.ts';

/** Writes the page and prints its path. Throws `Refusal` for invalid arguments or file errors. */
export async function pageCommand(io: Io, { files, out, isJson }: Arguments): Promise<ExitCode> {
  const [entry, second] = resolveInputs(io, files);
  if (entry === undefined || second !== undefined) {
    throw new Refusal(
      'arguments',
      'page requires exactly one FILE, such as race-failures/NAME.json',
      '',
    );
  }
  const { name } = entry;
  const content = await runJob(io, { job: 'page', history: await entry.open(), options: name });
  const page = out ?? (name === '-' ? 'race.html' : name.replace(/(\.json)?$/, '.html'));
  await savePage(page, textChunks(content));
  print(io, isJson ? JSON.stringify({ format: 'porcupine-ts/page@1', page }) : page);
  return EXIT.linearizable;
}
