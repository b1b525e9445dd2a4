// Represents a scenario as a flat list of removable parts: its operations, faults and overrides.

import type { Fault } from '../faults/fault.ts';
import type { ClientPlan, Override, PlannedOperation, Scenario } from '../scenario/scenario.ts';
import type { ShrinkHooks } from './hooks.ts';

export type Part =
  | { readonly kind: 'operation'; readonly client: number; readonly planned: PlannedOperation }
  | { readonly kind: 'fault'; readonly fault: Fault }
  | { readonly kind: 'override'; readonly override: Override };

export function partsOf(scenario: Scenario): Part[] {
  const parts: Part[] = [];
  scenario.clients.forEach(({ operations }, client) => {
    for (const planned of operations) parts.push({ kind: 'operation', client, planned });
  });
  for (const fault of scenario.faults) parts.push({ kind: 'fault', fault });
  for (const override of scenario.overrides) parts.push({ kind: 'override', override });
  return parts;
}

/**
 * Returns the scenario with only the given parts. Idle clients remain, because overrides identify
 * messages by client number. `reduceClients` removes them later.
 */
export function withParts(scenario: Scenario, parts: readonly Part[]): Scenario {
  const operations: PlannedOperation[][] = scenario.clients.map(() => []);
  const faults: Fault[] = [];
  const overrides: Override[] = [];
  for (const part of parts) {
    if (part.kind === 'operation') operations[part.client]?.push(part.planned);
    else if (part.kind === 'fault') faults.push(part.fault);
    else overrides.push(part.override);
  }
  const clients = scenario.clients.map((plan, client): ClientPlan => {
    return { ...plan, operations: operations[client] ?? [] };
  });
  return { ...scenario, clients, faults, overrides };
}

/** Counts the operations and faults in a scenario. */
export function sizeOf(scenario: Scenario): { operations: number; faults: number } {
  const operations = scenario.clients.reduce((sum, client) => sum + client.operations.length, 0);
  return { operations, faults: scenario.faults.length };
}

export const countParts = (scenario: Scenario): number => partsOf(scenario).length;

/**
 * Random network behavior is replaced with explicit per-message overrides only if at most this many
 * are needed. A longer list is hard to read, and fewer may suffice after further shrinking.
 */
export const OVERRIDES_MAX = 5;

/** Returns whether the fault is a link fault that treats every matching message the same way. */
export function isDeterministicLinkFault(fault: Fault): boolean {
  if (!('perMille' in fault) || fault.perMille < 1000) return false;
  return fault.kind === 'drop' || (fault.kind === 'delay' && fault.steady === true);
}

export const isRandomLinkFault = (fault: Fault): boolean =>
  'perMille' in fault && !isDeterministicLinkFault(fault);

/** Returns whether message delivery depends on the random seed. */
export function hasRandomDelivery(scenario: Scenario): boolean {
  return scenario.noise !== null || scenario.faults.some(isRandomLinkFault);
}

/** A load that the host adds counts as this many operations. */
const UNLISTED_LOAD_PARTS = 5;

/** Counts the parts that a reader must understand, including those that the scenario does not list. */
export const countAllParts = (scenario: Scenario, hooks: ShrinkHooks): number =>
  countParts(scenario) + (hooks.hasUnlistedLoad?.(scenario) ? UNLISTED_LOAD_PARTS : 0);

/** Orders scenarios by size. Random delivery counts as the overrides that may replace it. */
export const weightOf = (scenario: Scenario, hooks: ShrinkHooks): number =>
  countAllParts(scenario, hooks) + (hasRandomDelivery(scenario) ? OVERRIDES_MAX : 0);
