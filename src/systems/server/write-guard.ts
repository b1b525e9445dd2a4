// Loads the scripts in `guard/`, which keep a simulated test from changing real files. Real nodes
// preload them too, so they are not built and stay in the source directory.

import { createRequire } from 'node:module';
import { fileURLToPath } from 'node:url';

export interface Boundary {
  /** Changes below these paths, which have no links, are allowed. */
  readonly directories: readonly string[];
  /** Replaces the result of `os.tmpdir()`. */
  readonly temp?: string;
  /** A directory with a file for each port of the cluster. Default: any connection is allowed. */
  readonly ports?: string;
  /** Receives a phrase such as `change /srv/db.json`, before the call fails. */
  onRefusal(action: string): void;
}

interface WriteGuard {
  /** Enforces the boundary that `source` returns for the running code. Returns a function that ends this. */
  enforceBoundary(source: () => Boundary | undefined): () => void;
  /** The exports of `node:sqlite` without guards, or null if Node.js lacks that module. */
  readonly originalSqlite: object | null;
}

export const GUARD_PRELOAD = fileURLToPath(
  new URL('../../../src/systems/server/guard/preload.cjs', import.meta.url),
);

/** The first call patches Node.js permanently. */
export const writeGuard = (): WriteGuard =>
  createRequire(GUARD_PRELOAD)('./index.cjs') as WriteGuard;
