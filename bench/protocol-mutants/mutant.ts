// Lists the one-line mutants of the kvpaxos source and selects a deterministic sample of them.

import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { hashNumber, mixString, newHash } from '../../src/base/hash.ts';
import type { Edit } from './edits.ts';
import { applyEdit, listEdits } from './edits.ts';

export const KVPAXOS_DIRECTORY = fileURLToPath(new URL('../../src/kvpaxos/', import.meta.url));

const MUTATED_DIRECTORIES = ['replica', 'paxos', 'kv', 'client', 'server'];
/** These files only describe or check a replica and cannot change its behavior. */
const EXCLUDED_FILES =
  /\/(describe|digest|invariants|coverage-points|model|describe-commit|operation-arguments|stream-operations)\.ts$/;

export interface Mutant extends Edit {
  /**
   * Has the form `path:line number: mutated line`. The path is relative to the kvpaxos directory.
   */
  readonly name: string;
  readonly path: string;
}

export function listMutants(path: string): Mutant[] {
  const source = readFileSync(join(KVPAXOS_DIRECTORY, path), 'utf8');
  return listEdits(source).map((edit) => {
    const line = source.slice(0, edit.start).split('\n').length;
    const mutatedLine = applyEdit(source, edit).split('\n')[line - 1]?.trim() ?? '';
    return { ...edit, path, name: `${path}:${String(line)}: ${mutatedLine}` };
  });
}

/** Removes the line number from a mutant's name, so that unrelated edits do not change it. */
export const withoutLineNumber = (name: string): string => name.replace(/:\d+:/, ':');

/**
 * Ranks a mutant by the hash of its name, so that a small source change keeps most of the sample.
 */
function sampleRank({ path, name }: Mutant): number {
  const hash = newHash();
  mixString(hash, path + withoutLineNumber(name));
  return hashNumber(hash);
}

export function sampleMutants(size: number): Mutant[] {
  const paths = MUTATED_DIRECTORIES.flatMap((directory) =>
    readdirSync(join(KVPAXOS_DIRECTORY, directory)).map((name) => `${directory}/${name}`),
  );
  const mutants = paths
    .filter((path) => path.endsWith('.ts') && !EXCLUDED_FILES.test(path))
    .flatMap(listMutants);
  return mutants.sort((left, right) => sampleRank(left) - sampleRank(right)).slice(0, size);
}
