// The store with one line of its source changed, and a search for what is wrong with it.

import { execFile } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { build } from 'esbuild';
import type { Edit } from './edits.ts';
import { edited, editsOf } from './edits.ts';

export const store = new URL('../../../src/systems/kvpaxos/', import.meta.url).pathname;

/**
 * A step that never ends, or takes all memory, is found as well. In seconds of a processor, of which the machine may
 * give few: all cases of the sound store take a quarter of that.
 */
const CPU_SECONDS_MAX = 60;
const BY_FORCE = ['SIGXCPU', 'SIGKILL', 'SIGABRT'];

export interface Mutant extends Edit {
  /** Path below the store's folder, line, and the line as it is then. Names the change. */
  readonly name: string;
  readonly path: string;
  /** Of the whole file as it was when the sample was drawn. */
  readonly source: string;
}

export interface Searched {
  readonly mutant: string;
  readonly casesMax: number;
  /** Cases to the first finding, or as many as there are where one never ends; null: none in `casesMax`. */
  readonly found: number | null;
  readonly as: string | null;
}

export function mutantsOf(path: string): Mutant[] {
  const source = readFileSync(join(store, path), 'utf8');
  return editsOf(source).map((edit) => {
    const line = source.slice(0, edit.start).split('\n').length;
    const changed = edited(source, edit).split('\n')[line - 1]?.trim() ?? '';
    return { ...edit, path, source, name: `${path}:${String(line)}: ${changed}` };
  });
}

/** One file with everything in it, changed in one place. */
async function bundle(mutant: Mutant, outfile: string): Promise<void> {
  const changed = join(store, mutant.path);
  await build({
    entryPoints: [new URL('search.ts', import.meta.url).pathname],
    ...{ outfile, bundle: true, format: 'esm', platform: 'node', external: ['esbuild', 'zeromq'] },
    ...{ conditions: ['@linlab/source'], logLevel: 'error' },
    plugins: [
      {
        name: 'mutant',
        setup: (builder) => {
          builder.onLoad({ filter: /\.ts$/ }, ({ path }) => {
            if (path !== changed) return null;
            return { contents: edited(mutant.source, mutant), loader: 'ts' };
          });
        },
      },
    ],
  });
}

export async function search(mutant: Mutant, casesMax: number): Promise<Searched> {
  const folder = mkdtempSync(join(tmpdir(), 'linlab-mutant-'));
  const outfile = join(folder, 'search.mjs');
  await bundle(mutant, outfile);
  try {
    const limited = `ulimit -t ${String(CPU_SECONDS_MAX)}; exec node --max-semi-space-size=64 "$0" "$1"`;
    const { stdout } = await promisify(execFile)('sh', ['-c', limited, outfile, String(casesMax)]);
    const { found, as } = JSON.parse(stdout) as Pick<Searched, 'found' | 'as'>;
    return { mutant: mutant.name, casesMax, found, as };
  } catch (error) {
    const { signal } = error as { signal?: string };
    if (signal === undefined || !BY_FORCE.includes(signal)) throw error;
    return { mutant: mutant.name, casesMax, found: casesMax, as: 'never ends' };
  } finally {
    rmSync(folder, { recursive: true });
  }
}
