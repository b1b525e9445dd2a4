// Runs the `setup` of a database role once, and keeps the files from which every case starts.

import { withinTime } from '#wire';
import { HostError } from '../../../lab/run/system.ts';
import type { DatabaseKind, Role } from '../definition.ts';
import { ENGINES, SEED_EXTENSION_UUIDS, SEED_UUIDS } from './engines.ts';
import { DatabaseServer } from './server.ts';

export interface Snapshot {
  readonly data: string;
  /** Whether the server's clock follows `setTime`. */
  readonly hasVirtualClock: boolean;
  readonly storesClockUse: boolean;
}

const SETUP_WITHIN_MS = 300_000;

async function runSetup({ setup }: Role, { href, hostname, port }: URL): Promise<void> {
  const work = async (): Promise<unknown> =>
    setup?.({ url: href, host: hostname, port: Number(port) });
  const timeout = (): Error =>
    new Error(
      "it took five minutes. It must not wait for the server's clock, which may stand still",
    );
  await withinTime(work(), SETUP_WITHIN_MS, timeout).catch((error: unknown) => {
    throw new HostError('setup', `the \`setup\` of a database failed: ${String(error)}`, error);
  });
}

async function createSnapshot(role: Role, epochMs: number | null): Promise<Snapshot> {
  const kind = role.database as DatabaseKind;
  const seedsUuids = kind === 'postgres' && epochMs !== null;
  const server = await DatabaseServer.create(kind, epochMs !== null);
  try {
    await server.initialize();
    const monitor = await server.start(epochMs ?? 0);
    if (seedsUuids) await monitor.read([SEED_UUIDS]);
    await runSetup(role, server.url);
    if (seedsUuids) await monitor.read([SEED_EXTENSION_UUIDS]);
    const hasVirtualClock = 1000 * (await ENGINES[kind].readClock(monitor)) === epochMs;
    const storesClockUse = await ENGINES[kind].storesClockUse(monitor);
    // After a clean shutdown, PostgreSQL starts without recovery.
    await server.stop(true);
    return { data: server.files.data, hasVirtualClock, storesClockUse };
  } finally {
    await server.dispose();
  }
}

const snapshots = new WeakMap<Role, Map<number | null, Promise<Snapshot>>>();

/** `epochMs` is the time at which simulations start, or null for real processes. */
export function snapshotOf(role: Role, epochMs: number | null): Promise<Snapshot> {
  const known = snapshots.get(role) ?? new Map<number | null, Promise<Snapshot>>();
  const snapshot = known.get(epochMs) ?? createSnapshot(role, epochMs);
  snapshots.set(role, known.set(epochMs, snapshot));
  return snapshot;
}
