// Decides with further runs whether a stall during a turn is a finding. A node that is still joining or
// recovering is a failure too, so the turn may have exceeded `toleratedFailures`.

import type { Fault } from '../../lab/faults/fault.ts';
import { isServerEvent, targetOf, turnOf, withoutTrigger } from '../../lab/faults/fault.ts';
import { aimFault } from '../../lab/generate/forms.ts';
import { takesDown } from '../../lab/generate/stage.ts';
import type { RunOutcome } from '../../lab/run/outcome.ts';
import { attentionOf } from '../../lab/run/watch.ts';
import type { Scenario } from '../../lab/scenario/scenario.ts';
import { withFaults } from '../../lab/run/recorded-events.ts';
import type { ServerOutcome } from './dead-nodes.ts';
import type { ProcessDefinition } from './definition.ts';
import type { RunningServers, ServerOptions } from './purpose.ts';
import { isGuess } from './purpose.ts';
import { nodeRolesOf } from './roles.ts';

const CONTROL_OPTIONS = { hash: false, callSites: false } as const;

const RESTART = { kind: 'crash', atMs: 100, forMs: 10 } as const;

interface Host {
  readonly running: RunningServers;
  readonly definition: ProcessDefinition;
}

/**
 * Returns whether a new cluster serves if any one node fails at once, and with `restarts`, if another one
 * then restarts. In such a cluster, no node needs the absent one to join or to recover.
 */
async function joinsAtOnce(
  { running, definition }: Host,
  scenario: Scenario,
  restarts: boolean,
  options: ServerOptions,
): Promise<boolean> {
  const planned = scenario.faults.find((fault) => turnOf(fault) === 0) as Fault;
  // The control lacks the other faults, which may have caused this one's event.
  const lasting = planned.after && isServerEvent(planned.after) ? withoutTrigger(planned) : planned;
  const target = targetOf(lasting);
  const roles = nodeRolesOf(definition).map(({ role }) => role);
  const role = roles[typeof target === 'number' ? target : 0];
  const nodes = [...roles.keys()].filter((node) => roles[node] === role);
  const brief: ServerOptions = { ...CONTROL_OPTIONS, ...attentionOf(options) };
  for (const [nth, node] of nodes.entries()) {
    const faults: Fault[] = [{ ...aimFault(lasting, node), turn: 0, atMs: 0 } as Fault];
    if (restarts) faults.push({ ...RESTART, target: nodes.at(nth - 1) ?? node });
    const control: ServerOutcome = await running.execute(
      { ...withFaults(scenario, faults, {}), quietMs: 0 },
      brief,
    );
    if (control.stalledTurn ?? control.undecided ?? control.isCutShort ?? control.failures[0])
      return false;
  }
  return true;
}

/** A stall usually counts only if it recurs after every node has had the whole deadline to recover. */
export async function judgeStalledTurn(
  host: Host,
  scenario: Scenario,
  { stalledTurn, ...outcome }: ServerOutcome,
  options: ServerOptions,
): Promise<RunOutcome> {
  if (!stalledTurn || outcome.undecided !== undefined || outcome.failures.length > 0)
    return outcome;
  const { running } = host;
  const { failure } = stalledTurn;
  if (isGuess(options)) return { ...outcome, failures: [failure], mayCatchUp: true };
  const { expected: _, ...rest } = scenario;
  const others = scenario.faults.filter((fault) => turnOf(fault) === undefined);
  if (stalledTurn.turn === 0 && others.length > 0) {
    // The stall may need the precise order of these faults, which a rest would change.
    const restarts = others.some(({ kind }) => kind !== 'custom' && takesDown(kind));
    if (await joinsAtOnce(host, rest, restarts, options))
      return { ...outcome, failures: [failure] };
    if (restarts) return outcome;
  }
  const runRested = async (restsFromTurn: number): Promise<ServerOutcome> => {
    const rested: ServerOptions = {
      ...CONTROL_OPTIONS,
      ...attentionOf(options),
      purpose: { kind: 'turn-control', restsFromTurn },
    };
    const run: ServerOutcome = await running.execute(rest, rested);
    const turn = run.stalledTurn?.turn ?? Infinity;
    return turn < restsFromTurn ? runRested(turn) : run;
  };
  const control = await runRested(stalledTurn.turn);
  if (control.stalledTurn && control.undecided === undefined)
    return { ...outcome, failures: [failure] };
  const problem =
    control.failures[0]?.detail ??
    control.undecided ??
    (control.isCutShort && 'it reached the step limit');
  if (!problem) return outcome;
  return {
    ...outcome,
    undecided: `${failure.detail}. A slower run could not confirm that: ${problem}`,
  };
}
