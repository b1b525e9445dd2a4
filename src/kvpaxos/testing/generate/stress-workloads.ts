// Adds stress workloads to a generated scenario.

import type { Fault, FaultKind } from '../../../lab/faults/fault.ts';
import type { Arbitrary } from '../../../lab/generate/draw.ts';
import { chance, composite, oneOf } from '../../../lab/generate/draw.ts';
import type { ClientPlan, PlannedOperation, Scenario } from '../../../lab/scenario/scenario.ts';
import { DEFAULT_SETTINGS } from '../../protocol/settings.ts';
import { replicasOf } from './rare-events.ts';
import { BATCH_UNITS } from './swarm.ts';

/**
 * The request intervals. They are shorter than the client's retry timeout, so a new request arrives
 * while a lost one is still pending.
 */
const REQUEST_INTERVAL_MS = oneOf(80, 100, 120);

/**
 * The maximum number of concurrent requests of the fixed-rate client. The oldest request times out
 * before this limit is reached, so the client never has to delay a new request.
 */
const OPEN_LOOP_LANES = 14;

/**
 * The duration of the steady load. It exceeds the duration of the faults plus the allowed recovery
 * time.
 */
const STEADY_MS = 8000;

/**
 * Adds an open-loop client that writes at a fixed rate, and removes noise so that the cluster can
 * stabilize.
 */
export const withSteadyClient = (scenario: Scenario): Arbitrary<Scenario> =>
  REQUEST_INTERVAL_MS.map((afterMs) => {
    const steadyClient: ClientPlan = {
      pipeline: OPEN_LOOP_LANES,
      rounds: Math.ceil(STEADY_MS / afterMs),
      operations: [{ afterMs, operation: { kind: 'put', key: 'w', value: 'w' } }],
    };
    return { ...scenario, clients: [steadyClient, ...scenario.clients], noise: null };
  });

/**
 * Timing for `withBacklog`. The client writes more often than the leader sends heartbeats, so
 * retransmitting one write per heartbeat would never clear the backlog. A write that waits for four
 * heartbeats exceeds the client's response timeout.
 */
const SLOW_HEARTBEATS = { electionMs: 200, heartbeatMs: 100 };
const BACKLOG_EVERY_MS = 80;
const BACKLOG_LANES = 4;

/**
 * The network outage comes after the other faults, because a new leader would resend everything and
 * clear the backlog.
 */
const OUTAGE = { atMs: 1500, forMs: 100 };

/**
 * Creates a retransmission backlog: one client writes more than a full message per heartbeat, and
 * all links between replicas fail briefly. The client has few concurrent writes, so that none times
 * out. A timeout would reduce the load and let the cluster catch up.
 */
export function withBacklog(scenario: Scenario): Scenario {
  const { cluster, replicas, clients, faults } = scenario;
  const operation = { kind: 'put', key: 'w', value: '0'.padEnd(BATCH_UNITS, '-') } as const;
  const heavyClient: ClientPlan = {
    pipeline: BACKLOG_LANES,
    rounds: STEADY_MS / BACKLOG_EVERY_MS,
    operations: [{ afterMs: BACKLOG_EVERY_MS, operation }],
  };
  const voters = Array.from({ length: replicas }, (_, id) => id);
  const links = voters.flatMap((from) => voters.flatMap((to) => (to === from ? [] : { from, to })));
  const outage =
    links.length === 0 ? [] : [{ kind: 'drop', links, perMille: 1000, ...OUTAGE } as const];
  const { valueUnitsMax: _valueLimit, ...settings } = cluster?.settings ?? {};
  return {
    ...scenario,
    cluster: { ...cluster, settings: { ...settings, ...SLOW_HEARTBEATS, batchUnits: BATCH_UNITS } },
    clients: [heavyClient, ...clients],
    faults: [...faults, ...outage],
    noise: null,
  };
}

/**
 * Adds a client that almost fills a value, appends to it and reads it. No setting lowers the limit
 * on appends, so the value must be large.
 */
export const withGrowingValue = (scenario: Scenario): Arbitrary<Scenario> =>
  composite((draw) => {
    const key = 'w';
    const operations = [
      {
        kind: 'put',
        key,
        value: '-'.repeat(DEFAULT_SETTINGS.valueUnitsMax - draw(oneOf(1, 2))),
      } as const,
      ...['a', 'b', 'c'].map(
        (unit) => ({ kind: 'append', key, value: unit.repeat(draw(oneOf(1, 1, 2))) }) as const,
      ),
      { kind: 'get', key } as const,
      // Every later snapshot and restart would hash the value again.
      { kind: 'delete', key } as const,
    ].map((operation) => ({ afterMs: 0, operation }));
    return {
      ...scenario,
      cluster: { ...scenario.cluster, ...(draw(chance(0.3)) && { fullStack: true }) },
      clients: [{ operations }, ...scenario.clients],
    };
  });

/**
 * Drops all results while the leader changes, so that clients retry executed writes in the next
 * term. The clocks disagree, and a leader whose clock is far ahead starts by renewing all sessions.
 */
export const withRetriesAcrossTerms = (
  scenario: Scenario,
  kinds: readonly FaultKind[],
): Arbitrary<Scenario> =>
  composite((draw) => {
    const lossMs = draw(oneOf(200, 300, 400));
    const outage = { atMs: lossMs + draw(oneOf(100, 200)), forMs: 300 };
    const added: Fault[] = [
      {
        kind: 'drop',
        message: 'reply',
        perMille: 1000,
        atMs: lossMs,
        forMs: draw(oneOf(600, 750)),
      },
      draw(
        oneOf<Fault>(
          { kind: 'crash', target: 'leader', ...outage },
          { kind: 'partition', shape: { kind: 'isolate', target: 'leader' }, ...outage },
          { kind: 'transfer', to: scenario.replicas - 1, ...outage },
        ),
      ),
    ];
    // A read shows how often each append took effect.
    const operations = ['a', 'b', 'c', 'd', null].map((value, nth): PlannedOperation => ({
      afterMs: nth === 0 ? lossMs - draw(oneOf(0, 0, 50)) : draw(oneOf(0, 20)),
      operation: value === null ? { kind: 'get', key: 'w' } : { kind: 'append', key: 'w', value },
    }));
    const stepMs = draw(oneOf(10_000, 86_400_000));
    return {
      ...scenario,
      cluster: {
        ...scenario.cluster,
        clockOffsetsMs: replicasOf(scenario).map((id) => id * stepMs),
        ...(draw(chance(0.3)) && { fullStack: true }),
      },
      clients: [{ pipeline: draw(oneOf(1, 2, 4)), operations }, ...scenario.clients],
      faults: [...scenario.faults, ...added.filter(({ kind }) => kinds.includes(kind))],
      // Without noise, replica 0 wins the first election, so its successor's clock is ahead.
      noise: null,
    };
  });
