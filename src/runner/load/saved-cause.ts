// Finds the evidence that a campaign has saved with a finding, so that a replay need not collect it again.

import { dirname, resolve } from 'node:path';
import type { RunRecord } from '../../lab/run/record.ts';
import { digestOfFile } from '../../platform/file-digest.ts';
import { runPathOf } from '../campaign/layout.ts';
import { readText } from '../files.ts';
import { readRun } from './load-file.ts';
import type { Workspace } from '../workspace.ts';

/** Returns the saved run of a file in `findings/`, if it has evidence about programs that are unchanged. */
export async function loadExplainedRun(
  io: Workspace,
  file: string,
): Promise<RunRecord | undefined> {
  const path = runPathOf(dirname(dirname(resolve(io.cwd, file))), file);
  // The replay does not depend on this file. It may be missing, or a long trace without evidence.
  const record = await readText(io, path)
    .then((text) => (text.includes('"digests"') ? readRun(text, path) : undefined))
    .catch(() => undefined);
  const digests = Object.entries(record?.cause?.digests ?? {});
  const isCurrent = digests.every(
    ([name, digest]) => digestOfFile(resolve(io.cwd, name)) === digest,
  );
  return digests.length > 0 && isCurrent ? record : undefined;
}
