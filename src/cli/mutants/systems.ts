// `linlab systems` lists the built-in systems.

import type { KvpaxosSystem } from '../../systems/kvpaxos/testing/system.ts';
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

function describeKind({ expected, twinOf = null }: Listed): string {
  if (expected === 'violation') return 'mutant';
  return twinOf === null ? 'correct' : `correct variant of ${twinOf.replace(/^kvpaxos:/, '')}`;
}

export function systemsCommand({ io }: Context, json: boolean): void {
  if (json) {
    printJson(io, { systems: SYSTEMS.map(toJsonEntry) });
    return;
  }
  const width = Math.max(...SYSTEMS.map(({ name }) => name.length));
  for (const system of SYSTEMS) {
    const { name, description, hosts, cites = null, shows = [] } = system;
    print(
      io,
      `${name.padEnd(width)}  ${describeKind(system)}: ${description} (${hosts.join(', ')})`,
    );
    if (cites === null) continue;
    print(io, `${' '.repeat(width)}  detected as ${shows.join(', ')}; source: ${cites}`);
  }
}
