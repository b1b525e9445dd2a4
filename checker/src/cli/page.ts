/**
 * Implements `porcupine-ts page`, which renders a saved race test failure as a standalone HTML
 * file.
 */

import { textChunks } from '../internal/text.ts';
import type { Io } from './io.ts';
import { print } from './io.ts';
import { loadPath } from './load.ts';
import { runJob } from './run-job.ts';
import { savePage } from './save.ts';

/** Writes the page and prints its path. Throws `Refusal` for invalid arguments or file errors. */
export async function pageCommand(
  io: Io,
  name: string,
  { out, json }: { readonly out?: string; readonly json?: true },
): Promise<void> {
  const content = await runJob(io, {
    job: 'page',
    history: await loadPath(io, name),
    options: name,
  });
  const page = out ?? (name === '-' ? 'race.html' : name.replace(/(\.json)?$/, '.html'));
  await savePage(page, textChunks(content));
  print(io, json ? JSON.stringify({ format: 'porcupine-ts/page@1', page }) : page);
}
