// Builds the outcome of a finished run from its world.

import { hashHex } from '../../../base/hash.ts';
import { writeOrderOf } from '../full-stack.ts';
import { clientChecksFor } from '../model-override.ts';
import type { World } from './world.ts';
import type { StoreOutcome } from '../store-scenario.ts';

/** Returns the run's outcome. Call it after `nextAction` has returned null. */
export function outcomeOf(world: World): StoreOutcome {
  const { scenario, limits: settings, terms, lastTermMs } = world;
  const clocks = { cluster: scenario.cluster ?? {}, settings, terms, lastTermMs, toleranceMs: 3 };
  const context = { clocks, ...(world.wire === null ? {} : writeOrderOf(scenario)) };
  const expiredWaits = world.clients.flatMap((client) => client.expiredWaits);
  const replicas = world.nodes.flatMap(({ id }) =>
    world.healedQuorum?.has(id) === false ? id : [],
  );
  return {
    history: world.history,
    ...(world.storm.violation && { complaint: world.storm.violation }),
    ...clientChecksFor(world.history, context),
    failures: world.failures,
    traceHash: world.trace === null ? null : hashHex(world.trace.hash),
    steps: world.steps,
    ...(world.isTruncated ? { isCutShort: true } : {}),
    virtualMs: world.lastResponseMs,
    marks: world.marks,
    reigns: world.terms,
    faultsBegun: world.faultsBegun,
    faultPeriods: world.faultPeriods,
    ...(expiredWaits.length > 0 && { expiredWaits }),
    ...(replicas.length > 0 && { finalIsolation: { fromMs: world.faultsEndedMs, replicas } }),
    states: world.states,
    trace: world.entries,
    deviations: world.network.deviations,
  };
}
