// Who opened a connection: the node that owns the socket, as Linux tells its owner in /proc. All nodes may
// know a node by one address then, from which some derive who it is.

import { readFile } from 'node:fs/promises';
import { childrenOf, socketsOf } from './proc.ts';

/** A node and the process that leads its group. */
export interface Caller {
  readonly node: number;
  readonly group: number;
  /** Other known processes of the node. A daemon is no longer a child of any of them. */
  readonly pids?: readonly number[];
}

function withDescendants(roots: readonly number[]): number[] {
  const pids = new Set(roots);
  for (const pid of pids) for (const child of childrenOf(pid)) pids.add(child);
  return [...pids];
}

/** The nodes by the inodes of their sockets. */
function ownersOf(callers: readonly Caller[]): ReadonlyMap<string, number> {
  return new Map(
    callers.flatMap(({ node, group, pids = [] }) =>
      withDescendants([group, ...pids])
        .flatMap((pid) => socketsOf(pid) ?? [])
        .map((inode) => [inode, node] as const),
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

/** The local address and the inode of a listening socket (state 0A). */
const LISTENING = /^ *\d+: (\S+) \S+ 0A +(?:\S+ +){5}(\d+)/gm;

/** Returns true only if /proc proves that the listener on a port is none of these processes. */
export async function hasForeignListener(pids: readonly number[], port: number): Promise<boolean> {
  const sockets = pids.map(socketsOf);
  if (pids.length === 0 || sockets.includes(null)) return false;
  let hasListener = false;
  for (const name of ['tcp', 'tcp6']) {
    const table = await readFile(`/proc/${String(pids[0])}/net/${name}`, 'utf8').catch(() => '');
    for (const [, local = '', inode = ''] of table.matchAll(LISTENING)) {
      if (portOf(local) !== port) continue;
      if (sockets.flat().includes(inode)) return false;
      hasListener = true;
    }
  }
  return hasListener;
}
