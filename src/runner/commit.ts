// Looks up the current git commit, so that run records and reports identify the code that was
// tested.

import { spawnSync } from 'node:child_process';
import type { RunRecord } from '../lab/run/record.ts';
import type { Workspace } from './workspace.ts';

const GIT_TIMEOUT_MS = 5000;
const commitCache = new Map<string, string | null>();

/** Returns null outside a repository or if git is not installed. */
function runGitDescribe(cwd: string): string | null {
  const argv = ['describe', '--always', '--dirty', '--exclude', '*', '--abbrev=12'];
  const { status, stdout } = spawnSync('git', argv, {
    cwd,
    encoding: 'utf8',
    timeout: GIT_TIMEOUT_MS,
  });
  return status === 0 ? stdout.trim() : null;
}

/**
 * Returns the abbreviated commit hash, with `-dirty` appended if there are uncommitted changes.
 * Returns null outside a repository.
 */
function currentCommit({ cwd }: Pick<Workspace, 'cwd'>): string | null {
  // Cache the first result, because later commits do not change the code that this process has
  // loaded.
  if (!commitCache.has(cwd)) commitCache.set(cwd, runGitDescribe(cwd));
  return commitCache.get(cwd) ?? null;
}

/** Returns `previous` plus the current commit, without duplicates. */
export function appendCurrentCommit(
  io: Pick<Workspace, 'cwd'>,
  previous: readonly string[],
): string[] {
  const commit = currentCommit(io);
  return [...new Set(commit === null ? previous : [...previous, commit])];
}

/** Adds the current commit to a run record, unless the record already has a commit. */
export function withCommit(io: Pick<Workspace, 'cwd'>, record: RunRecord): RunRecord {
  if (record.commit !== undefined) return record;
  const commit = currentCommit(io);
  return commit === null ? record : { ...record, commit };
}
