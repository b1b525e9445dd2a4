// `linlab systems` lists the built-in systems.

import type { KvpaxosSystem } from '../../systems/kvpaxos/testing/system.ts';
import { SYSTEMS } from '../../systems/kvpaxos/testing/registry.ts';
import type { Context } from '../io/context.ts';
import { print, printJson } from '../io/io.ts';

/**
 * Returns a system's `--json` entry. Only mutants have `cites` and `shows`. Only the bug-free
 * counterpart of a mutant has `twinOf`, which names that mutant.
 */
function toJsonEntry({ name, description, hosts, expected, cites, shows, twinOf }: KvpaxosSystem) {
  const mutantFields = cites === null ? {} : { cites, shows };
  const variantFields = twinOf === null ? {} : { twinOf };
  return { name, description, hosts, expected, ...mutantFields, ...variantFields };
}

function describeKind({ expected, twinOf }: KvpaxosSystem): string {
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
    const { name, description, hosts, cites, shows } = system;
    print(
      io,
      `${name.padEnd(width)}  ${describeKind(system)}: ${description} (${hosts.join(', ')})`,
    );
    if (cites === null) continue;
    print(io, `${' '.repeat(width)}  detected as ${shows.join(', ')}; source: ${cites}`);
  }
}
