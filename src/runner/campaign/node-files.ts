// Saves the logs and data directories of a failure's servers, in `nodes/` of a campaign's directory.

import { existsSync, mkdirSync, readdirSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import type { RunRecord } from '../../lab/run/record.ts';
import { fileError } from '../files.ts';
import type { Workspace } from '../workspace.ts';
import { nodesOf } from './layout.ts';

/** Returns the directory for the scenario in `findings/` or `unknown/` of a campaign's directory. */
const nodeFolderOf = (scenarioPath: string): string =>
  join(dirname(dirname(scenarioPath)), nodesOf(scenarioPath));

/**
 * Only the owner can read the copies, because the originals were in a private directory. Throws
 * CliError.
 */
export function saveNodeFiles(io: Workspace, scenarioPath: string, { nodeFiles }: RunRecord): void {
  if (nodeFiles === undefined) return;
  const folder = resolve(io.cwd, nodeFolderOf(scenarioPath));
  try {
    rmSync(folder, { recursive: true, force: true });
    mkdirSync(dirname(folder), { recursive: true });
    for (const { path, size, base64 } of nodeFiles) {
      const file = resolve(folder, path);
      // The files may come from a remote worker.
      if (!file.startsWith(join(folder, '/'))) continue;
      mkdirSync(path.endsWith('/') ? file : dirname(file), { recursive: true, mode: 0o700 });
      if (path.endsWith('/')) continue;
      writeFileSync(file, base64, { encoding: 'base64', mode: 0o600 });
      truncateSync(file, size);
    }
  } catch (error) {
    throw fileError('write', nodeFolderOf(scenarioPath), error);
  }
}

/** Lists the saved logs and directories of a scenario, by their paths within the campaign's directory. */
export function listNodeFiles(io: Workspace, scenarioPath: string): string[] {
  const folder = resolve(io.cwd, nodeFolderOf(scenarioPath));
  return (existsSync(folder) ? readdirSync(folder, { withFileTypes: true }) : [])
    .map((entry) => `${nodesOf(scenarioPath)}/${entry.name}${entry.isDirectory() ? '/' : ''}`)
    .sort();
}
