// Who opened a connection: the node that owns the socket, as Linux tells its owner in /proc. All nodes may
// know a node by one address then, from which some derive who it is.

import { readdirSync, readFileSync, readlinkSync } from 'node:fs';
import { readFile } from 'node:fs/promises';

/** A node and the process that leads its group. */
export interface Caller {
  readonly node: number;
  readonly group: number;
}

/** What is gone by now has nothing to tell. */
function unlessGone<T>(read: () => readonly T[]): readonly T[] {
  try {
    return read();
  } catch {
    return [];
  }
}

/** A process and all that it has started. */
function family(pid: string): string[] {
  const children = unlessGone(() => readdirSync(`/proc/${pid}/task`)).flatMap((thread) =>
    unlessGone(() =>
      readFileSync(`/proc/${pid}/task/${thread}/children`, 'utf8').split(' ').filter(Boolean),
    ),
  );
  return [pid, ...children.flatMap(family)];
}

function socketsOf(pid: string): readonly string[] {
  const folder = `/proc/${pid}/fd`;
  return unlessGone(() => readdirSync(folder)).flatMap((fd) =>
    unlessGone(() => {
      const inode = /^socket:\[(\d+)\]$/.exec(readlinkSync(`${folder}/${fd}`))?.[1];
      return inode === undefined ? [] : [inode];
    }),
  );
}

/** The nodes by the inodes of their sockets. */
function ownersOf(callers: readonly Caller[]): ReadonlyMap<string, number> {
  return new Map(
    callers.flatMap(({ node, group }) =>
      family(String(group)).flatMap((pid) => socketsOf(pid).map((inode) => [inode, node] as const)),
    ),
  );
}

/** Both ends and the inode, in lines of /proc/net/tcp. Most are of connections that are over (state 06). */
const OWNED = /^ *\d+: (\S+) (\S+) (?!06)(?:\S+ +){6}(\d+)/gm;

const portOf = (address: string): number =>
  parseInt(address.slice(address.lastIndexOf(':') + 1), 16);

/** Names the calling end of a connection on this machine. */
export const callOf = (callingPort: number, calledPort: number): string =>
  `${String(callingPort)}>${String(calledPort)}`;

/** To read one, Linux goes through all places for connections, however few there are. */
const TABLES = ['/proc/net/tcp', '/proc/net/tcp6'];

/** The nodes that have these connections now, as `callOf` names them. */
export async function callsOf(
  callers: readonly Caller[],
  wanted: readonly string[],
): Promise<ReadonlyMap<string, number>> {
  const calls = new Map<string, number>();
  for (const file of TABLES) {
    if (wanted.every((call) => calls.has(call))) break;
    const table = await readFile(file, 'utf8').catch(() => '');
    const owners = ownersOf(callers);
    for (const [, local = '', remote = '', inode = ''] of table.matchAll(OWNED)) {
      const node = owners.get(inode);
      if (node !== undefined) calls.set(callOf(portOf(local), portOf(remote)), node);
    }
  }
  return calls;
}
