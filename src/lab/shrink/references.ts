// Shrink passes that replace the references of a scenario for servers with the times and nodes of its
// failed run. A fault that others wait for is then no longer special.

import { minimize } from 'linlab/porcupine/internal';
import type { Fault } from '../faults/fault.ts';
import { isServerEvent, targetOf, withTarget } from '../faults/fault.ts';
import type { RunOutcome } from '../run/outcome.ts';
import type { RecordedEvents } from '../run/recorded-events.ts';
import {
  faultAtFixedTime,
  operationAtFixedTime,
  recordedEventsOf,
  withValidReferences,
} from '../run/recorded-events.ts';
import { dependsOnEvents } from '../scenario/references.ts';
import type { ClientPlan, PlannedOperation, Scenario } from '../scenario/scenario.ts';
import { SYSTEM_SCENARIO_FORMAT } from '../scenario/scenario.ts';
import type { ShrinkState } from './state.ts';
import { currentRun, isBudgetExhausted, tryCandidate } from './state.ts';

/** Names the trigger or the target of one part. */
type Key = `${'after' | 'target'} ${string}`;

/** Decides whether to replace a reference. */
type Selector = (key: Key) => boolean;

interface Recorded {
  readonly scenario: Scenario;
  readonly outcome: RunOutcome;
  readonly events: RecordedEvents;
}

const hasOwnNode = (fault: Fault): boolean =>
  targetOf(fault) === 'follower' || targetOf(fault) === 'event';

function plainFaults({ scenario, outcome, events }: Recorded, isSelected: Selector): Fault[] {
  return scenario.faults.flatMap((planned, index): Fault | [] => {
    const node = outcome.faultPeriods.find(({ fault }) => fault === index)?.replica;
    const isAimed =
      hasOwnNode(planned) && typeof node === 'number' && isSelected(`target ${String(index)}`);
    const fault = isAimed ? withTarget(planned, node) : planned;
    const isTimed =
      fault.after && isServerEvent(fault.after) && isSelected(`after ${String(index)}`);
    return isTimed ? (faultAtFixedTime(fault, events) ?? []) : fault;
  });
}

function plainClient(
  { outcome: { dispatches }, events }: Recorded,
  plan: ClientPlan,
  client: number,
  isSelected: Selector,
): ClientPlan {
  // The operations of other hosts keep their triggers.
  if (dispatches === undefined) return plan;
  const operations = plan.operations.flatMap((planned, position): PlannedOperation | [] => {
    const name = `${String(client)}.${String(position)}`;
    const { node } =
      dispatches.find((each) => each.client === client && each.operation === position) ?? {};
    const isAimed =
      typeof planned.node === 'string' && node !== undefined && isSelected(`target ${name}`);
    const aimed = isAimed ? { ...planned, node } : planned;
    if (aimed.after === undefined || !isSelected(`after ${name}`)) return aimed;
    return operationAtFixedTime(aimed, plan, events) ?? [];
  });
  const startOf = ({ after, afterMs }: PlannedOperation): number =>
    after ? Number.MAX_VALUE : afterMs;
  if (plan.oneShot) operations.sort((left, right) => startOf(left) - startOf(right));
  return { ...plan, operations };
}

function plainScenario(recorded: Recorded, isSelected: Selector): Scenario {
  const { scenario, events } = recorded;
  const faults = plainFaults(recorded, isSelected);
  const clients = scenario.clients.map((plan, client) =>
    plainClient(recorded, plan, client, isSelected),
  );
  return withValidReferences({ ...scenario, clients, faults }, events);
}

/** Returns null, without a run, if the current scenario has no reference of servers. */
async function record(state: ShrinkState): Promise<Recorded | null> {
  const { current: scenario } = state;
  const hasReferences =
    dependsOnEvents(scenario) ||
    scenario.faults.some((fault) => fault.id !== undefined || hasOwnNode(fault));
  if (scenario.format !== SYSTEM_SCENARIO_FORMAT || !hasReferences) return null;
  const { outcome } = (await currentRun(state)) ?? {};
  if (outcome === undefined) return null;
  state.events = recordedEventsOf(scenario, outcome, state.events);
  return { scenario, outcome, events: recordedEventsOf(scenario, outcome) };
}

/** Another pass may have added the trigger to an earlier scenario, so returning to one could loop forever. */
const tryNew = (state: ShrinkState, candidate: Scenario): Promise<boolean> =>
  state.resultCache.has(JSON.stringify(candidate))
    ? Promise.resolve(false)
    : tryCandidate(state, candidate);

/** Tries to replace all references at once, which also removes the parts whose events never occurred. */
export async function replaceAllReferences(state: ShrinkState): Promise<void> {
  const recorded = await record(state);
  if (recorded !== null)
    await tryNew(
      state,
      plainScenario(recorded, () => true),
    );
}

/** Keeps only the references that the failure needs, by delta debugging. */
export async function reduceReferences(state: ShrinkState): Promise<void> {
  const recorded = await record(state);
  if (recorded === null) return;
  const keys: Key[] = [];
  if (
    await tryNew(
      state,
      plainScenario(recorded, (key) => keys.push(key) > 0),
    )
  )
    return;
  await minimize(
    keys,
    (kept) =>
      tryNew(
        state,
        plainScenario(recorded, (key) => !kept.includes(key)),
      ),
    () => isBudgetExhausted(state),
  );
  // This removes the unused IDs, in case no other candidate has been accepted.
  await tryCandidate(state, state.current);
}

/** Tries to send the operations to the node of their client, all at once and then in chunks. */
export async function removeNodes(state: ShrinkState): Promise<void> {
  const { current } = state;
  const aimed = current.clients.flatMap(({ operations }) =>
    operations.filter(({ node }) => node !== undefined),
  );
  const keepOnly = (kept: readonly PlannedOperation[]): Promise<boolean> => {
    const clients = current.clients.map((plan) => ({
      ...plan,
      operations: plan.operations.map((planned) => {
        const { node: _, ...unaimed } = planned;
        return kept.includes(planned) ? planned : unaimed;
      }),
    }));
    return tryCandidate(state, { ...current, clients });
  };
  if (aimed.length > 0 && !(await keepOnly([])))
    await minimize(aimed, keepOnly, () => isBudgetExhausted(state));
}
