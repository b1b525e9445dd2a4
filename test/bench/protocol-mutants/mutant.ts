// The store with one line of its source changed, and the fixed sample of such changes.

import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { hashNumber, mixString, newHash } from '../../../src/base/hash.ts';
import type { Edit } from './edits.ts';
import { edited, editsOf } from './edits.ts';

export const store = new URL('../../../src/systems/kvpaxos/', import.meta.url).pathname;

const ROOMS = ['replica', 'paxos', 'kv', 'client'];
/** These say what others see of a replica, and change nothing in it. */
const TELLING = /\/(describe|digest|invariants|marks|model|commit-words|operation-texts)\.ts$/;

export interface Mutant extends Edit {
  /** Path below the store's folder, line, and the line as it is then. Names the change. */
  readonly name: string;
  readonly path: string;
}

export function mutantsOf(path: string): Mutant[] {
  const source = readFileSync(join(store, path), 'utf8');
  return editsOf(source).map((edit) => {
    const line = source.slice(0, edit.start).split('\n').length;
    const changed = edited(source, edit).split('\n')[line - 1]?.trim() ?? '';
    return { ...edit, path, name: `${path}:${String(line)}: ${changed}` };
  });
}

/** The name of a change without its line, which moves. */
export const lineless = (name: string): string => name.replace(/:\d+:/, ':');

/** Drawn by what they are, so that most stay in the sample when the source changes. */
function luck({ path, name }: Mutant): number {
  const hash = newHash();
  mixString(hash, path + lineless(name));
  return hashNumber(hash);
}

export function sampleOf(size: number): Mutant[] {
  const paths = ROOMS.flatMap((room) =>
    readdirSync(join(store, room)).map((name) => `${room}/${name}`),
  );
  const mutants = paths
    .filter((path) => path.endsWith('.ts') && !TELLING.test(path))
    .flatMap(mutantsOf);
  return mutants.sort((left, right) => luck(left) - luck(right)).slice(0, size);
}
