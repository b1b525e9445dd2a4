// Saves the files that a run of a campaign produced, and describes its measurements.

import { join } from 'node:path';
import type { RunArtifacts } from '../../lab/run/outcome.ts';
import { LOGS_FOLDER } from '../../lab/run/outcome.ts';
import { CliError } from '../errors.ts';
import { writeText } from '../files.ts';
import type { Workspace } from '../workspace.ts';
import { maskSecrets } from '../../lab/run/secrets.ts';

const LOG_FILE = new RegExp(`^${LOGS_FOLDER}/(.*)\\.log$`);

/**
 * Writes the files to `folder`, and returns the messages for the user. A write error becomes a
 * message and does not stop the campaign. `printsLogs` adds every line of the nodes' logs.
 */
export function saveArtifacts(
  io: Workspace,
  folder: string,
  { files }: RunArtifacts,
  printsLogs: boolean,
): string[] {
  return Object.entries(files).flatMap(([path, text]) => {
    try {
      writeText(io, join(folder, path), maskSecrets(text));
    } catch (error) {
      if (!(error instanceof CliError)) throw error;
      return [error.message];
    }
    const node = printsLogs ? LOG_FILE.exec(path)?.[1] : undefined;
    return node === undefined || text === '' ? [] : [text.trimEnd().replace(/^/gm, `${node}: `)];
  });
}
