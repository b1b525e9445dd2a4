// Runs the `setup` of a database role once, and keeps the files from which every case starts.

import type { LockInspector } from '#wire';
import { Alarm, withinTime } from '#wire';
import { HostError } from '../../../lab/run/system.ts';
import type { DatabaseKind, Role } from '../definition.ts';
import {
  ENGINES,
  readStoredSql,
  saveRedisUsers,
  SEED_EXTENSION_UUIDS,
  SEED_UUIDS,
} from './engines.ts';
import { DatabaseServer } from './server.ts';
import { REPLACE_CLOCK, rewriteSchema } from './sql-clock.ts';
import { DEFAULT_WAITS } from '../waits.ts';

export interface Snapshot {
  readonly data: string;
  /** Whether the server's clock and its timeouts follow virtual time. */
  readonly hasVirtualClock: boolean;
  /** Whether data or code that `setup` stored may depend on the real clock. */
  readonly storesClockUse: boolean;
}

const DISCONNECT = { pollMs: 10, pollsMax: 500 } as const;

async function runSetup({ setup }: Role, { href, hostname, port }: URL): Promise<void> {
  const work = async (): Promise<unknown> =>
    setup?.({ url: href, host: hostname, port: Number(port) });
  const timeout = (): Error =>
    new Error(
      "it took five minutes. It must not wait for the server's clock, which may stand still",
    );
  await withinTime(work(), DEFAULT_WAITS.migration, timeout).catch((error: unknown) => {
    throw new HostError('setup', `the \`setup\` of a database failed: ${String(error)}`, error);
  });
}

/**
 * A call such as `pool.end()` resolves before its connections have closed. A shutdown would then send
 * them an error that no code handles.
 */
async function untilDisconnected(kind: DatabaseKind, inspector: LockInspector): Promise<void> {
  for (let polls = 0; polls < DISCONNECT.pollsMax; polls++) {
    if ((await ENGINES[kind].countClients(inspector)) <= 1) return;
    await new Alarm().sleep(DISCONNECT.pollMs);
  }
}

/** Completes the replacement of the clock in all of PostgreSQL's databases, and returns their stored code. */
async function finishSchemas(server: DatabaseServer, inspector: LockInspector): Promise<string> {
  const texts: string[] = [];
  for (const [name] of await inspector.read(['select datname from pg_database where datallowconn']))
    await server.inDatabase(String(name), async (database) => {
      // A copy of template0 lacks the replacements.
      const [found] = await database.read(["select 1 from pg_proc where proname = 'real_now'"]);
      if (found === undefined) await database.read([REPLACE_CLOCK]);
      await rewriteSchema(database);
      texts.push(await readStoredSql(database));
    });
  return texts.join('\n');
}

async function createSnapshot(role: Role, epochMs: number | null): Promise<Snapshot> {
  const kind = role.database as DatabaseKind;
  const isSimulatedPostgres = kind === 'postgres' && epochMs !== null;
  const server = await DatabaseServer.create(kind, epochMs !== null);
  try {
    await server.initialize();
    const inspector = await server.start(epochMs ?? 0);
    const clockMs = 1000 * (await ENGINES[kind].readClock(inspector));
    const hasVirtualClock = clockMs === epochMs && (kind === 'redis' || server.clock.hasTimers);
    const replacesClock = isSimulatedPostgres && !hasVirtualClock;
    for (const name of replacesClock ? ['postgres', 'template1'] : [])
      await server.inDatabase(name, (database) => database.read([REPLACE_CLOCK]));
    if (isSimulatedPostgres) await inspector.read([SEED_UUIDS]);
    await runSetup(role, server.url);
    await untilDisconnected(kind, inspector);
    if (isSimulatedPostgres) await inspector.read([SEED_EXTENSION_UUIDS]);
    if (kind === 'redis') await saveRedisUsers(inspector, server.files.data);
    const storesClockUse = replacesClock
      ? ENGINES[kind].usesClock(await finishSchemas(server, inspector))
      : !hasVirtualClock && (await ENGINES[kind].storesClockUse(inspector));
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
