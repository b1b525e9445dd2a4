// Collects the files that a node changes outside its `dir`. No disk fault reaches them, so only the
// definition can say that they hold no data.

import { isAbsolute, relative, resolve, sep } from 'node:path';

/** A program may create a file for each request. */
const FILES_MAX = 20;

const withSlashes = (path: string): string => path.replaceAll(sep, '/');

/** Matches a path and everything below it. */
function toRegExp(pattern: string): RegExp {
  const parts = pattern.split('*').map((part) => part.replace(/[$()+.?[\\\]^{|}]/g, '\\$&'));
  return new RegExp(`^${parts.join('[^/]*').replace(/\/$/, '')}(?:/|$)`);
}

/** Replaces ports, process IDs and random names, so that the result also fits the next run. */
const generalize = (path: string): string =>
  path.replace(/[a-z]*\d+[a-z][a-z\d]*|\d+/gi, '*').replace(/\*(?:[-.]?\*)+/g, '*');

export class OutsideFiles {
  readonly #cwd: string;
  readonly #disposable: readonly RegExp[];
  readonly #patterns = new Set<string>();

  /** `cwd` is the absolute path to which `disposableFiles` are relative. */
  constructor(cwd: string, disposableFiles: readonly string[] = []) {
    this.#cwd = cwd;
    this.#disposable = disposableFiles.map((path) => toRegExp(withSlashes(resolve(cwd, path))));
  }

  /** `path` is absolute, and has no symbolic links. */
  add(path: string): void {
    if (this.#patterns.size >= FILES_MAX) return;
    if (this.#disposable.some((pattern) => pattern.test(withSlashes(path)))) return;
    const below = relative(this.#cwd, path);
    const isBelow = !below.startsWith(`..${sep}`) && !isAbsolute(below);
    this.#patterns.add(generalize(withSlashes(isBelow ? below : path)));
  }

  /** Returns the files that are not disposable, as entries for `disposableFiles`. */
  list(): string[] {
    return [...this.#patterns];
  }
}
