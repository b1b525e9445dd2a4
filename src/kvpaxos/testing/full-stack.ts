// Helpers for scenarios that use the server and the client library, on simulated and live hosts.

import type { Scenario } from '../../lab/scenario/scenario.ts';
import { locateProcess } from '../../lab/scenario/size.ts';
import type { WatchEvent } from '../client/watch.ts';
import type { RunContext } from './history/check.ts';
import type {
  RecordedEvent,
  WatchOperation,
  WatchRecord,
  StoreResult,
} from '../kv/stream-operations.ts';
import { isStream, watchRecord } from '../kv/stream-operations.ts';
import type { StoreStep } from './store-scenario.ts';

/** Returns whether the simulator must run the server and the client library for this scenario. */
export function isFullStack({ cluster, clients, faults }: Scenario): boolean {
  return (
    cluster?.fullStack === true ||
    cluster?.disconnects === true ||
    faults.some(({ kind }) => kind === 'move') ||
    clients.some(({ operations }) =>
      operations.some((each) => isStream(each.operation) || each.abortAfterMs !== undefined),
    )
  );
}

/** Enables the check of write order if some client's calls can overlap. */
export function writeOrderOf({ clients }: Scenario): Pick<RunContext, 'clientOf'> {
  if (clients.every(({ pipeline = 1 }) => pipeline === 1)) return {};
  return { clientOf: (process) => locateProcess(clients, process)?.client ?? 0 };
}

/** Remembers the latest revision of each prefix that one client has watched. */
export class WatchPositions {
  readonly #revisions = new Map<string, number>();

  /** Returns the revision to resume after, or null to start with the full state. */
  start({ prefix, resume }: WatchOperation): number | null {
    return resume === true ? (this.#revisions.get(prefix) ?? null) : null;
  }

  /** Ends a watch operation and returns its result. */
  finish(
    { prefix }: WatchOperation,
    after: WatchRecord['after'],
    events: readonly WatchEvent[],
  ): StoreResult {
    const last = events.at(-1);
    if (last !== undefined) this.#revisions.set(prefix, last.revision);
    const recorded = events.map((event): RecordedEvent => {
      const entries = event.kind === 'state' ? [...event.entries] : event.changes;
      return { kind: event.kind, revision: event.revision, entries };
    });
    return { after, events: recorded };
  }
}

const probeKeyOf = (prefix: string): string => `${prefix}p`;

/**
 * Returns the operations with which the liveness check verifies that a client's first watch can
 * still be resumed: a delete under its prefix, and a watch of `forMs` that must report the delete.
 */
export function watchProbe(planned: readonly StoreStep[], forMs: number): StoreStep[] {
  const watch = planned
    .map(({ operation }) => operation)
    .find((operation) => operation.kind === 'watch-keys');
  if (watch === undefined) return [];
  const { prefix } = watch;
  return [
    { afterMs: 0, operation: { kind: 'delete', key: probeKeyOf(prefix) } },
    { afterMs: 0, operation: { kind: 'watch-keys', prefix, forMs, resume: true } },
  ];
}

/** Returns whether a watch of `watchProbe` has caught up with the delete. */
export function hasSeenProbe({ prefix }: WatchOperation, result: StoreResult): boolean {
  return watchRecord(result).events.some(
    ({ kind, entries }) => kind === 'state' || entries.some(([key]) => key === probeKeyOf(prefix)),
  );
}
