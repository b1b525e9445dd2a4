// Creates temporary git repositories for tests.

import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { missing } from '../../support/prerequisites.ts';

export interface Repository {
  readonly folder: string;
  readonly git: (...argv: string[]) => string;
  readonly write: (name: string, text: string) => void;
  /** Commits all changes and returns the full commit hash. */
  readonly commit: (subject: string) => string;
  readonly clear: () => void;
}

export function newRepository(): Repository {
  const folder = realpathSync(mkdtempSync(join(tmpdir(), 'linlab-repository-')));
  const identity = ['-c', 'user.name=Somebody', '-c', 'user.email=somebody@example.com'];
  const git: Repository['git'] = (...argv) =>
    execFileSync('git', [...identity, ...argv], {
      cwd: folder,
      encoding: 'utf8',
      stdio: 'pipe',
    }).trim();
  // Vitest runs the body of a skipped `describe` too, so git may be missing here.
  if (!missing('git')) git('init', '--quiet', '--initial-branch=main');
  return {
    folder,
    git,
    write: (name, text) => {
      mkdirSync(join(folder, dirname(name)), { recursive: true });
      writeFileSync(join(folder, name), text);
    },
    commit: (subject) => {
      git('add', '--all');
      git('commit', '--quiet', '--allow-empty', '--message', subject);
      return git('rev-parse', 'HEAD');
    },
    clear: () => rmSync(folder, { recursive: true, force: true }),
  };
}
