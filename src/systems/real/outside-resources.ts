// Finds the files, ports and servers outside a cluster that its nodes have open. A second cluster of the
// same definition would use them too.

import { constants, lstatSync, readlinkSync, realpathSync } from 'node:fs';
import { listProc } from '../../platform/proc.ts';
import { listSockets } from '../../platform/socket-owners.ts';
import type { Cluster } from '../server/cluster.ts';

/** Devices and the views of the kernel. libfaketime also keeps its state there. */
const SPECIAL = /^\/(?:dev|proc|sys)\//;

/** The kernel gives a port from here on to a program that asks for any. */
const FIRST_EPHEMERAL_PORT = 32_768;

/** Examines only the links, because a file on a slow disk would block linlab. */
function writableFilesOf(pid: number): string[] {
  const folder = `${String(pid)}/fd`;
  return listProc(folder).flatMap((fd) => {
    const link = `/proc/${folder}/${fd}`;
    try {
      const path = readlinkSync(link);
      const isFile = path.startsWith('/') && !SPECIAL.test(path) && !path.endsWith(' (deleted)');
      return isFile && Number(fd) > 2 && lstatSync(link).mode & constants.S_IWUSR ? path : [];
    } catch {
      // A process may exit or close a file at any moment.
      return [];
    }
  });
}

/**
 * Returns a phrase for each resource, such as `n0 writes to /tmp/log`, or undefined if a node cannot be
 * inspected.
 */
export async function findOutsideResources(cluster: Cluster): Promise<string[] | undefined> {
  const { nodes, network } = cluster;
  const directory = realpathSync(cluster.directory ?? '');
  const pids = nodes.map(({ program }) => program.tree?.scan() ?? []);
  const sockets = await Promise.all(pids.map(listSockets));
  if (sockets.includes(null)) return undefined;
  const ownPorts = new Set(
    [...network.addresses, ...network.peerAddresses].flatMap(({ ports }) => Object.values(ports)),
  );
  const listening = sockets.flat().flatMap((socket) => (socket?.remote === 0 ? socket.local : []));
  const isInside = (port: number): boolean => ownPorts.has(port) || listening.includes(port);
  return nodes.flatMap(({ name, database }, id) => {
    // linlab gives each cluster its own database.
    if (database) return [];
    const files = (pids[id] ?? [])
      .flatMap(writableFilesOf)
      .filter((path) => !path.startsWith(`${directory}/`));
    const ports = (sockets[id] ?? []).flatMap(({ local, remote }) => {
      if (remote !== 0)
        return isInside(local) || isInside(remote) ? [] : `is connected to port ${String(remote)}`;
      const isFixed = local < FIRST_EPHEMERAL_PORT && !ownPorts.has(local);
      return isFixed ? `listens on port ${String(local)}` : [];
    });
    return [...files.map((path) => `writes to ${path}`), ...ports].map(
      (use) => `${name} ${use}, outside its cluster`,
    );
  });
}
