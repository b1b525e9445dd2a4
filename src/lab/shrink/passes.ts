// General shrink passes. Each pass tries simpler variants of the current scenario without needing
// to know why it fails.

import type { Fault } from '../faults/fault.ts';
import type { ClientPlan, Noise, Override, Scenario } from '../scenario/scenario.ts';
import { SYSTEM_SCENARIO_FORMAT } from '../scenario/scenario.ts';
import { minimize } from 'linlab/porcupine/internal';
import type { Part } from './parts.ts';
import {
  hasRandomDelivery,
  isDeterministicLinkFault,
  isRandomLinkFault,
  OVERRIDES_MAX,
  partsOf,
  sizeOf,
  withParts,
} from './parts.ts';
import { renumberOverrides } from './processes.ts';
import type { Operation } from '../run/operations.ts';
import type { ShrinkState } from './state.ts';
import { isBudgetExhausted, tryCandidate } from './state.ts';
import { removePreservingTimes } from './times.ts';

/**
 * The number of other seeds to try when removing an operation, fault or override from a scenario
 * that makes random choices.
 */
const RESEEDS = 8;

const NO_NOISE: Noise = { delayMsMax: 0, dropPerMille: 0, duplicatePerMille: 0, diskMsMax: 0 };

/** Tries to disable all noise at once, then one setting at a time. */
export async function removeNoise(state: ShrinkState): Promise<void> {
  if (state.current.noise === null) return;
  if (await tryCandidate(state, { ...state.current, noise: null })) return;
  for (const setting of Object.keys(NO_NOISE)) {
    const { noise } = state.current;
    if (noise === null) return;
    const reducedNoise = { ...noise, [setting]: 0 };
    if (JSON.stringify(reducedNoise) === JSON.stringify(noise)) continue;
    const isNoiseFree = Object.values(reducedNoise).every(
      (level) => typeof level !== 'number' || level === 0,
    );
    await tryCandidate(state, { ...state.current, noise: isNoiseFree ? null : reducedNoise });
  }
}

/** Tries to start the final checks at once, which makes all later runs faster. */
export async function removeQuiet(state: ShrinkState): Promise<void> {
  const { quietMs, ...rest } = state.current;
  if (quietMs !== undefined) await tryCandidate(state, rest);
}

/** Tries to remove all faults at once, then one kind at a time. */
export async function dropFaultKinds(state: ShrinkState): Promise<void> {
  if (state.current.faults.length === 0) return;
  if (await tryCandidate(state, { ...state.current, faults: [] })) return;
  for (const kind of Object.keys(state.shrinking.faults)) {
    const faults = state.current.faults.filter((fault) => fault.kind !== kind);
    if (faults.length < state.current.faults.length) {
      await tryCandidate(state, { ...state.current, faults });
    }
  }
}

/** Removes a client without changing which replica each remaining client contacts first. */
function withoutClient(scenario: Scenario, index: number): Scenario {
  const { replicas } = scenario;
  const pinned = scenario.clients.map((client, position) => {
    if (position < index) return client;
    return { ...client, firstReplica: (client.firstReplica ?? position) % replicas };
  });
  return { ...scenario, clients: pinned.filter((_, position) => position !== index) };
}

/** Tries to reset each client's `firstReplica` to the default. */
export async function resetFirstReplicas(state: ShrinkState): Promise<void> {
  for (let index = 0; index < state.current.clients.length; index++) {
    const { clients, replicas } = state.current;
    const firstReplica = clients[index]?.firstReplica;
    if (firstReplica === undefined) continue;
    const unpinnedClients = clients.map((client, position): ClientPlan => {
      const { firstReplica: _first, ...unpinned } = client;
      return position === index ? unpinned : client;
    });
    if (firstReplica === index % replicas)
      state.current = { ...state.current, clients: unpinnedClients };
    else await tryCandidate(state, { ...state.current, clients: unpinnedClients });
  }
}

/** `reduceClients` removes up to this many idle clients one at a time. */
const FEW_IDLE_CLIENTS = 4;

/**
 * Tries to remove many clients without operations at once. Random choices depend on the clients'
 * numbers, so it also tries other seeds.
 */
export async function removeIdleClients(state: ShrinkState): Promise<void> {
  const { current } = state;
  const active = current.clients.flatMap(({ operations }, index) =>
    operations.length > 0 ? index : [],
  );
  if (active.length === 0 || current.clients.length - active.length <= FEW_IDLE_CLIENTS) return;
  const clients = current.clients
    .map((plan, index) => ({ firstReplica: index % current.replicas, ...plan }))
    .filter((_, index) => active.includes(index));
  const overrides = renumberOverrides(current.overrides, current.clients, clients, (index) =>
    active.includes(index) ? active.indexOf(index) : null,
  );
  for (let attempt = 0; attempt <= (usesRandomness(state) ? RESEEDS : 0); attempt++) {
    if (await tryCandidate(state, { ...current, clients, overrides, seed: current.seed + attempt }))
      return;
  }
}

/** Tries to remove each client, or else to move its operations to another client. */
export async function reduceClients(state: ShrinkState): Promise<void> {
  await removeIdleClients(state);
  for (let index = state.current.clients.length - 1; index >= 0; index--) {
    const { clients, overrides } = state.current;
    if (clients.length === 1) return;
    const rest = clients.filter((_, position) => position !== index);
    const renumberedOverrides = renumberOverrides(overrides, clients, rest, (client) => {
      if (client === index) return null;
      return client > index ? client - 1 : client;
    });
    const candidate = withoutClient({ ...state.current, overrides: renumberedOverrides }, index);
    if (await tryCandidate(state, candidate)) continue;
    if (clients[index]?.operations.length === 0) continue;
    await mergeClient(state, index, renumberedOverrides);
  }
}

async function mergeClient(
  state: ShrinkState,
  index: number,
  overrides: Override[],
): Promise<void> {
  const { clients } = state.current;
  const moved = clients[index]?.operations ?? [];
  for (const [other, client] of clients.entries()) {
    if (other === index || client.oneShot !== clients[index]?.oneShot) continue;
    const operations = [...client.operations, ...moved];
    if (client.oneShot) operations.sort((left, right) => left.afterMs - right.afterMs);
    const merged = clients.map((plan, position): ClientPlan =>
      position === other ? { ...plan, operations } : plan,
    );
    const candidate = withoutClient({ ...state.current, clients: merged, overrides }, index);
    if (await tryCandidate(state, candidate)) return;
  }
}

function mapOperations(scenario: Scenario, change: (operation: Operation) => Operation): Scenario {
  const clients = scenario.clients.map((plan) => ({
    ...plan,
    operations: plan.operations.map((planned) => ({
      ...planned,
      operation: change(planned.operation),
    })),
  }));
  return { ...scenario, clients };
}

/** Keys in use, in order of first use. */
function keysOf(scenario: Scenario): unknown[] {
  const keys = new Set<unknown>();
  for (const { operations } of scenario.clients) {
    for (const { operation } of operations) {
      // Some operations have no `key` field.
      const { key } = operation;
      if (key !== undefined) keys.add(key);
    }
  }
  return [...keys];
}

/** Tries to eliminate each key, by removing its operations or by moving them to the first key. */
export async function reduceKeys(state: ShrinkState): Promise<void> {
  for (const key of keysOf(state.current).reverse()) {
    const [first] = keysOf(state.current);
    if (first === undefined || keysOf(state.current).length === 1) return;
    const clients = state.current.clients.map((plan) => ({
      ...plan,
      operations: plan.operations.filter(({ operation }) => operation.key !== key),
    }));
    if (await tryCandidate(state, { ...state.current, clients })) continue;
    const all = state.current.clients.flatMap((plan) =>
      plan.operations.map(({ operation }) => operation),
    );
    const owner = all.find((operation) => operation.key === first) as Operation;
    const mustKeepKey = (operation: Operation): boolean =>
      operation.key === key && state.operations?.mayShareKey?.(operation.kind, owner) === false;
    if (key === first || all.some(mustKeepKey)) continue;
    const moved = mapOperations(state.current, (operation) =>
      operation.key === key ? { ...operation, key: first } : operation,
    );
    await tryCandidate(state, moved);
  }
}

/**
 * Returns whether the run makes random choices, which could change when an operation or fault is
 * removed.
 */
function usesRandomness({ current: scenario, shrinking }: ShrinkState): boolean {
  if (hasRandomDelivery(scenario) || shrinking.endingAsUsual(scenario) !== scenario) return true;
  return scenario.faults.some(({ kind }) => kind === 'tear' || kind === 'damage');
}

/** A scenario with more operations than this usually fails in several places. */
const MANY_OPERATIONS = 60;

export const hasManyOperations = (scenario: Scenario): boolean =>
  sizeOf(scenario).operations > MANY_OPERATIONS;

/**
 * Removes faults, noise and then operations from a scenario with many operations. The order matters, because
 * the few operations that remain later depend on the exact timing that every fault contributes to.
 */
export async function removeFaultsUnderLoad(state: ShrinkState): Promise<void> {
  if (!hasManyOperations(state.current)) return;
  await minimize(
    state.current.faults,
    (faults) => tryCandidate(state, { ...state.current, faults }),
    () => isBudgetExhausted(state),
  );
  await removeNoise(state);
  await removePreservingTimes(state);
}

/** Runs delta debugging (ddmin) over operations, faults and overrides together. */
export async function removeParts(state: ShrinkState): Promise<void> {
  const original = state.current;
  await minimize(
    partsOf(original),
    (kept) => tryCandidate(state, withParts(original, kept)),
    () => isBudgetExhausted(state),
  );
}

/**
 * Tries to remove each operation, fault and override under several seeds. A removal also changes
 * the run's random choices, so a failure that disappears may return with another seed.
 */
export async function removeWithOtherSeeds(state: ShrinkState): Promise<void> {
  if (!usesRandomness(state)) return;
  let parts: readonly Part[] = partsOf(state.current);
  for (let partIndex = parts.length - 1; partIndex >= 0 && !isBudgetExhausted(state); partIndex--) {
    const rest = [...parts.slice(0, partIndex), ...parts.slice(partIndex + 1)];
    const candidate = withParts(state.current, rest);
    for (let attempt = 1; attempt <= RESEEDS; attempt++) {
      if (!(await tryCandidate(state, { ...candidate, seed: state.current.seed + attempt })))
        continue;
      parts = rest;
      break;
    }
  }
}

/** Tries to make each random drop or delay fault apply equally to all matching messages. */
export async function derandomizeLinkFaults(state: ShrinkState): Promise<void> {
  for (const [partIndex, fault] of state.current.faults.entries()) {
    if (!isRandomLinkFault(fault) || (fault.kind !== 'drop' && fault.kind !== 'delay')) continue;
    const deterministicFault: Fault = {
      ...fault,
      perMille: 1000,
      ...(fault.kind === 'delay' && { steady: true }),
    };
    const faults = state.current.faults.map((old, position) =>
      position === partIndex ? deterministicFault : old,
    );
    await tryCandidate(state, { ...state.current, faults });
  }
}

/** Minimizes the link list of each fault that has several links. */
export async function reduceLinks(state: ShrinkState): Promise<void> {
  for (let partIndex = 0; partIndex < state.current.faults.length; partIndex++) {
    const fault = state.current.faults[partIndex];
    if (fault === undefined || !('perMille' in fault) || fault.links === undefined) continue;
    if (fault.links.length < 2) continue;
    await minimize(fault.links, (links) => {
      if (links.length === 0) return Promise.resolve(false);
      const faults = state.current.faults.map((old, position) =>
        position === partIndex ? { ...fault, links } : old,
      );
      return tryCandidate(state, { ...state.current, faults });
    });
  }
}

/**
 * Replaces random noise and link faults with explicit overrides, one for each event that they
 * affected, and then minimizes that list. Faults that satisfy `shouldKeep` remain.
 */
async function replaceWithOverrides(
  state: ShrinkState,
  shouldKeep: (fault: Fault) => boolean,
): Promise<void> {
  state.runs++;
  const { deviations } = await state.execute(state.current, { deviations: true, hash: false });
  const faults = state.current.faults.filter(
    (fault) => !('perMille' in fault) || shouldKeep(fault),
  );
  const overrides = deviations ?? [];
  const explicit = { ...state.current, faults, overrides, noise: null };
  if (!(await tryCandidate(state, explicit))) return;
  await minimize(overrides, (kept) => tryCandidate(state, { ...explicit, overrides: kept }));
}

/**
 * Replaces random network behavior with explicit overrides. Deterministic link faults are replaced
 * too, if the scenario does not grow.
 */
export async function convertToOverrides(state: ShrinkState): Promise<void> {
  const original = state.current;
  if (hasRandomDelivery(original)) await replaceWithOverrides(state, isDeterministicLinkFault);
  if (state.current.overrides.length > original.overrides.length + OVERRIDES_MAX) {
    state.current = original;
    return;
  }
  for (const fault of state.current.faults.filter(isDeterministicLinkFault)) {
    const before = state.current;
    if (isBudgetExhausted(state)) return;
    await replaceWithOverrides(
      state,
      (other) => other !== fault && isDeterministicLinkFault(other),
    );
    if (countFaultsAndOverrides(state.current) > countFaultsAndOverrides(before))
      state.current = before;
  }
}

const countFaultsAndOverrides = ({ faults, overrides }: Scenario): number =>
  faults.length + overrides.length;

/** Tries to remove the liveness check, the end-of-run options and the seed. */
export async function resetRunOptions(state: ShrinkState): Promise<void> {
  const { endingAsUsual } = state.shrinking;
  // A replay would restore the deadline of a system's definition.
  if (state.current.format !== SYSTEM_SCENARIO_FORMAT && state.current.progressWithinMs !== null) {
    await tryCandidate(state, { ...endingAsUsual(state.current), progressWithinMs: null });
  }
  const withDefaultEnd = endingAsUsual(state.current);
  if (withDefaultEnd !== state.current) await tryCandidate(state, withDefaultEnd);
  if (state.current.seed !== 0 && !usesRandomness(state)) {
    await tryCandidate(state, { ...state.current, seed: 0 });
  }
}
