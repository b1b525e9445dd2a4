// Turns the exits of programs into failures. A node that cannot restart is a finding only if a control run
// shows that it survives a plain restart, because otherwise its `command` may be at fault.

import { relative } from 'node:path';
import { NO_REPLICA } from '../../lab/run/observations.ts';
import type { RunFailure, RunOutcome } from '../../lab/run/outcome.ts';
import { HostError } from '../../lab/run/system.ts';
import type { Attention, WatchedOutcome } from '../../lab/run/watch.ts';
import type { Scenario } from '../../lab/scenario/scenario.ts';
import { MS_MAX } from '../../lab/scenario/schema-parts.ts';
import { BUSY_LIMIT_NOTE } from '../shared/busy-limits.ts';
import { withFaults } from '../../lab/run/recorded-events.ts';
import type { Supervisor } from './supervisor.ts';
import { ENDLESS_LOOP } from './supervisor.ts';
import { framesOf, originOfOutput, originOfStack } from '../shared/crash-origin.ts';
import type { NodeRole } from './roles.ts';

const FRAMES_MAX = 6;

const UNCAUGHT_NOTE =
  '. `exitsOnPurpose` permits no uncaught exception. To give up, catch the error and call `process.exit`';

export interface BusyLoop {
  readonly node: string;
  /** The receiver of the loop's requests, or null if it sends none. */
  readonly peer: string | null;
  /** The iterations per second, before the loop was slowed. */
  readonly rate: number;
  /** A phrase such as `in poll (worker.js:12)`, or null. */
  readonly place: string | null;
  /** Whether the loop has shown no sign of work, such as a new message or a changed file. */
  readonly isRepeating: boolean;
}

export interface ServerOutcome extends WatchedOutcome {
  /** A node that its supervisor has given up on, by its index in the scenario. */
  readonly deadNode?: { readonly replica: number; readonly failure: RunFailure };
  /** A turn in which the remaining nodes did not serve. It still needs a control run. */
  readonly stalledTurn?: { readonly turn: number; readonly failure: RunFailure };
  /** A request that kept failing for the whole wait. It still needs control runs. */
  readonly unanswered?: {
    readonly failure: RunFailure;
    /** An `overwrite` is valid in every state. A server may reject any other `write` for a good reason. */
    readonly kind: 'read' | 'overwrite' | 'write' | 'node';
    readonly hasTimedOut: boolean;
  };
  /** Present if the requests of the final checks have failed for a whole wait, whichever one it was. */
  readonly hasStalledClient?: true;
  /** Present if the history ends with a write that follows the wait for the system to settle. */
  readonly endsUnsettled?: true;
  /** A loop that was still running at the end of a simulated run. */
  readonly busyLoop?: BusyLoop;
  /** Present if the simulator has slowed a loop, which may have delayed the recovery. */
  readonly hasSlowedLoop?: true;
  /** Present if the final write kept failing, but the servers also reject such writes without faults. */
  readonly rejectsWrites?: true;
}

/** Lists the program's innermost stack frames on one line. The node's log has the whole stack. */
export function describeCallers(stack: string): string {
  const calls = framesOf(stack)
    .slice(0, FRAMES_MAX)
    .map(
      ({ name = 'a function', file, line }) =>
        `${name.replace(/.*<anonymous>/, 'a function')} (${relative(process.cwd(), file)}:${String(line)})`,
    );
  return calls.length === 0 ? '' : ` in ${calls.join(', called by ')}`;
}

export function crashFailure(
  name: string,
  stack: string,
  atMs: number,
): Extract<RunFailure, { kind: 'crash' }> {
  const [cause = ''] = stack.split('\n');
  const isEndless = cause === ENDLESS_LOOP;
  const verb = isEndless ? 'loops forever' : `threw ${cause}`;
  const detail = `${name} ${verb}${describeCallers(stack)}${isEndless ? BUSY_LIMIT_NOTE : ''}`;
  return {
    kind: 'crash',
    replica: NO_REPLICA,
    atMs: Math.round(atMs),
    step: 0,
    detail,
    // The watchdog may stop a loop at any of its lines.
    ...(isEndless ? { isEndless } : { origin: originOfStack(stack) }),
  };
}

/** `nodes` and `supervisors` are in the order of the scenario. */
export function exitFailures(
  nodes: readonly NodeRole[],
  supervisors: readonly Supervisor[],
): Pick<ServerOutcome, 'failures' | 'deadNode'> {
  const failures = supervisors
    .flatMap(({ crash, death }, index): RunFailure[] => {
      if (!crash?.stack) return [];
      const { name = '', exitsOnPurpose } = nodes[index] ?? {};
      const thrown = crashFailure(name, crash.stack, crash.atMs);
      const failure = { ...thrown, detail: thrown.detail + (exitsOnPurpose ? UNCAUGHT_NOTE : '') };
      return [death === null ? { ...failure, isRestarted: true } : failure];
    })
    .sort((left, right) => left.atMs - right.atMs)
    .slice(0, 1);
  const replica = supervisors.findIndex(({ death }) => death !== null);
  const { death = null } = supervisors[replica] ?? {};
  if (death === null) return { failures };
  const { atMs, stack, reason, error } = death;
  const quote = error === '' ? 'It printed nothing' : `Its error is "${error}"`;
  const detail = `${String(nodes[replica]?.name)} cannot restart: ${reason}. ${quote}`;
  const origin = originOfOutput(error);
  const failure: RunFailure =
    stack === null
      ? { kind: 'liveness', atMs: Math.round(atMs), detail, ...(origin && { origin }) }
      : { ...crashFailure('', stack, atMs), detail };
  return { failures, deadNode: { replica, failure } };
}

type Execute = (scenario: Scenario, attention: Attention) => Promise<ServerOutcome>;

export class RestartControl {
  readonly #execute: Execute;
  /** The roles whose nodes have survived a plain restart. */
  readonly #restartable = new Set<string>();

  constructor(execute: Execute) {
    this.#execute = execute;
  }

  /** The control has the same operations, and then stops the node with SIGTERM. */
  async #survivesRestart(
    scenario: Scenario,
    outcome: RunOutcome,
    target: number,
    attention: Attention,
  ): Promise<boolean> {
    const { backgroundMs: _, ...others } = scenario;
    const restart = { kind: 'restart', target, atMs: MS_MAX, forMs: 0 } as const;
    try {
      const { deadNode, isCutShort, faultPeriods } = await this.#execute(
        withFaults(others, [restart], outcome),
        attention,
      );
      if (attention.signal?.aborted === true) return false;
      return !deadNode && !isCutShort && faultPeriods.some(({ toMs }) => toMs !== null);
    } catch (error) {
      if (error instanceof HostError) return false;
      throw error;
    }
  }

  async judge(
    scenario: Scenario,
    { deadNode, ...outcome }: ServerOutcome,
    attention: Attention,
  ): Promise<RunOutcome> {
    if (
      deadNode === undefined ||
      outcome.failures.some(
        (failure) => failure.kind === 'crash' && !failure.isRestarted && !failure.isExit,
      )
    )
      return outcome;
    const { replica, failure } = deadNode;
    const role = outcome.nodeNames?.[replica]?.replace(/\d+$/, '') ?? '';
    if (
      !this.#restartable.has(role) &&
      !(await this.#survivesRestart(scenario, outcome, replica, attention))
    ) {
      const remedy = 'Its command must work with an existing data directory';
      return {
        ...outcome,
        undecided: `${failure.detail}. It does not survive a plain restart either. ${remedy}`,
      };
    }
    this.#restartable.add(role);
    const detail = `${failure.detail}. It survives a plain restart`;
    const others = outcome.failures.filter(({ kind }) => kind !== failure.kind);
    return { ...outcome, failures: [...others, { ...failure, detail }] };
  }
}
