// The files through which `kvpaxos:deployed` controls how its replicas start.

import { randomUUID } from 'node:crypto';
import { closeSync, existsSync, fsyncSync, mkdirSync } from 'node:fs';
import { openSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { isWindows } from '../../platform/host.ts';
import type { ClusterNode, NodeAddress } from '../../systems/server/definition.ts';

/** Separates the lease files of different linlab processes. */
const OWNER = randomUUID();

/** The lease file that each node last received, by the node's own port. */
const leaseFiles = new Map<number, string>();

/**
 * A marker is outside the node's disk, because a replica that has lost its data must not be
 * initialized again.
 */
const markerOf = ({ dir }: ClusterNode, event: 'started' | 'replaced'): string => `${dir}.${event}`;

export function markStarted(node: ClusterNode): void {
  writeFileSync(markerOf(node, 'started'), '');
}

/** Returns the flags of `replica-main` for the node's next start. */
export function flagsOf(node: ClusterNode): string[] {
  if (!existsSync(markerOf(node, 'started'))) return ['--init'];
  return existsSync(markerOf(node, 'replaced')) ? ['--replacement'] : [];
}

/**
 * Returns the same path for all nodes of a cluster, and creates the directory that they watch for it. It
 * is not beside a data directory, because a real node with a private disk cannot see such a path.
 */
export function prepareLeaseFile({ nodes, port }: ClusterNode): string {
  const peerPorts = nodes.map((peer) => peer.port).join('-');
  const directory = join(tmpdir(), `linlab-kvpaxos-${OWNER}-${peerPorts}`);
  mkdirSync(directory, { recursive: true });
  const file = join(directory, 'leases');
  leaseFiles.set(port, file);
  return file;
}

/** Returns the lease file of a cluster that has started. */
export function leaseFileOf([node]: readonly NodeAddress[]): string {
  const file = node && leaseFiles.get(node.port);
  if (file === undefined) throw new Error('the cluster has no lease file before its first start');
  return file;
}

/** Gives a stopped node an empty data directory. No power loss brings the old files back. */
export function replaceDisk(node: ClusterNode): void {
  writeFileSync(markerOf(node, 'replaced'), '');
  for (const name of readdirSync(node.dir)) rmSync(join(node.dir, name), { recursive: true });
  // Windows cannot sync a directory.
  if (isWindows) return;
  const descriptor = openSync(node.dir, 'r');
  try {
    fsyncSync(descriptor);
  } finally {
    closeSync(descriptor);
  }
}
