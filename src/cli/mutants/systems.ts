// `linlab systems` lists the built-in systems.

import type { KvpaxosSystem } from '../../kvpaxos/testing/system.ts';
import type { SystemSummary } from '../../builtin/systems.ts';
import { BUILT_IN_SYSTEMS } from '../../builtin/systems.ts';
import type { Context } from '../io/context.ts';
import { print, printJson } from '../io/io.ts';

type Listed = SystemSummary & Partial<Pick<KvpaxosSystem, 'cites' | 'shows' | 'twinOf'>>;

const SYSTEMS: readonly Listed[] = BUILT_IN_SYSTEMS;

/**
 * Returns a system's `--json` entry. Only mutants have `cites` and `shows`. Only the bug-free
 * counterpart of a mutant has `twinOf`, which names that mutant.
 */
function toJsonEntry({ name, description, hosts, expected, cites, shows, twinOf }: Listed) {
  const mutantFields = cites ? { cites, shows } : {};
  const variantFields = twinOf ? { twinOf } : {};
  return { name, description, hosts, expected, ...mutantFields, ...variantFields };
}

const GROUPS: readonly (readonly [title: string, has: (system: Listed) => boolean])[] = [
  ['Stores', ({ expected, twinOf }) => expected !== 'violation' && !twinOf],
  ['Mutants, each with one deliberate bug', ({ expected }) => expected === 'violation'],
  ['Correct variants of the mutants', ({ twinOf }) => Boolean(twinOf)],
];

const COLUMNS_MAX = 120;

export function systemsCommand({ io }: Context, json: boolean): void {
  if (json) {
    printJson(io, { systems: SYSTEMS.map(toJsonEntry) });
    return;
  }
  const columns = io.stdout.columns || COLUMNS_MAX;
  for (const [title, has] of GROUPS) {
    const systems = SYSTEMS.filter(has);
    const width = Math.max(...systems.map(({ name }) => name.length));
    print(io, `${title}:`);
    for (const { name, description } of systems) {
      const row = `  ${name.padEnd(width)}  ${description}`;
      // A narrow terminal wraps a row rather than cutting its name.
      const length = Math.max(columns, width + 20);
      print(io, row.length > length ? `${row.slice(0, length - 1)}…` : row);
    }
    print(io, '');
  }
  print(io, 'With --json, each entry has its whole description, its hosts and its source.');
}
