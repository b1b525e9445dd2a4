// Replaces the clients of a kvpaxos scenario with those of a dense case.

import fc from 'fast-check';
import type { Period } from '../../../lab/generate/dense.ts';
import { DENSE_WRITERS, pausesBefore, periodOf, spreadOver } from '../../../lab/generate/dense.ts';
import type { Arbitrary } from '../../../lab/generate/draw.ts';
import { chance, composite, oneOf } from '../../../lab/generate/draw.ts';
import type { ClientPlan, Scenario } from '../../../lab/scenario/scenario.ts';
import { FIRST_ELECTED_MS } from './fault-scripts.ts';

const KEY = 'x';
const READS = 108;
const WRITES_PER_CLIENT = 3;

/** The load starts before the faults, and lasts until the cluster has had time for an election. */
const LEAD_MS = 100;
const TAIL_MS = 250;
const LENGTH_MS_MAX = 2500;

/** A client leaves a replica that does not respond, so new readers take over in shifts. */
const SHIFTS = 3;

/** The length of a burst of operations: a few round trips. */
const BURST_MS = 12;
const BURST_READS = 3;

const readerAt = (firstReplica: number, times: Arbitrary<number[]>): Arbitrary<ClientPlan> =>
  fc.tuple(times, chance(0.7)).map(([timesMs, isLocal]) => {
    const options = isLocal ? ({ read: 'here' } as const) : {};
    const operation = { kind: 'get', key: KEY } as const;
    const operations = pausesBefore(timesMs).map((afterMs) => ({ afterMs, operation, ...options }));
    return { firstReplica, operations };
  });

function readersIn(
  { fromMs, toMs }: Period,
  replicas: number,
  shifts: number,
): Arbitrary<ClientPlan[]> {
  const count = replicas * shifts;
  const shiftMs = (toMs - fromMs) / shifts;
  const readers = Array.from({ length: count }, (_, nth) => {
    const startMs = fromMs + Math.floor(nth / replicas) * shiftMs;
    const shift = { fromMs: startMs, toMs: startMs + shiftMs };
    return readerAt(nth % replicas, spreadOver(shift, Math.floor(READS / count)));
  });
  return fc.tuple(...readers);
}

const BURST_TIMES_MS = spreadOver({ fromMs: 0, toMs: BURST_MS }, BURST_READS).map((timesMs) => [
  0,
  ...timesMs,
]);

/** Polling clients back off during an election, and so miss the first moments of the new leader. */
function readersAfterElection(replicas: number): Arbitrary<ClientPlan[]> {
  const readers = Array.from({ length: replicas }, (_, id) => readerAt(id, BURST_TIMES_MS));
  return fc.tuple(oneOf(2, 2, 3), fc.tuple(...readers)).map(([term, plans]) => {
    const after = { event: 'leads', nth: term } as const;
    return plans.map(({ operations, ...plan }) => ({
      ...plan,
      operations: operations.map((read, nth) => (nth === 0 ? { after, ...read } : read)),
    }));
  });
}

/**
 * Unique values keep the check fast, however many writes are indeterminate. With `burstMs`, every
 * client's first write is in flight around that time.
 */
function writersIn(period: Period, burstMs: number | null): Arbitrary<ClientPlan[]> {
  const times =
    burstMs === null
      ? spreadOver(period, WRITES_PER_CLIENT)
      : fc
          .tuple(
            spreadOver({ fromMs: Math.max(0, burstMs - 2 * BURST_MS), toMs: burstMs }, 1),
            spreadOver({ ...period, fromMs: burstMs }, WRITES_PER_CLIENT - 1),
          )
          .map(([first, later]) => [...first, ...later]);
  return fc.array(times, { minLength: DENSE_WRITERS, maxLength: DENSE_WRITERS }).map((writers) =>
    writers.map((timesMs, client) => ({
      operations: pausesBefore(timesMs).map((afterMs, nth) => {
        const value = `${String(nth * DENSE_WRITERS + client)}.`;
        return { afterMs, operation: { kind: 'put', key: KEY, value } };
      }),
    })),
  );
}

/** Without `isSimulated`, there are fewer readers, because each has its own connections. */
export function withDenseClients(scenario: Scenario, isSimulated: boolean): Arbitrary<Scenario> {
  const { replicas, cluster, faults } = scenario;
  const covered = periodOf(faults, FIRST_ELECTED_MS);
  const fromMs = Math.max(0, covered.fromMs - LEAD_MS);
  const period = { fromMs, toMs: Math.min(fromMs + LENGTH_MS_MAX, covered.toMs + TAIL_MS) };
  // Small values of these limits would reject most of the load.
  const {
    sessionsMax: _sessions,
    pendingMax: _pending,
    valueUnitsMax: _units,
    quotaBytes: _quota,
    ...settings
  } = cluster?.settings ?? {};
  return composite((draw) => ({
    ...scenario,
    cluster: { ...cluster, settings },
    clients: [
      ...draw(readersIn(period, replicas, isSimulated ? SHIFTS : 1)),
      ...draw(writersIn(period, draw(chance(0.25)) ? covered.fromMs : null)),
      ...(isSimulated && draw(chance(0.5)) ? draw(readersAfterElection(replicas)) : []),
    ],
  }));
}
