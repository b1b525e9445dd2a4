// The reasons for which a host of servers runs a scenario, and the behavior that follows from each.

import type { RunPurpose } from '../../lab/run/purpose.ts';
import type { WatchOptions } from '../../lab/run/watch.ts';
import type { Guarantee } from '../../lab/scenario/guarantee.ts';
import type { Scenario } from '../../lab/scenario/scenario.ts';
import type { RunOutcome } from '../../lab/run/outcome.ts';
import type { Control } from './rules/control.ts';

/** Adds the runs that decide a failure which one run leaves open. `of` is the purpose of that run. */
export type ServerPurpose =
  | RunPurpose
  /** Checks one rule after operations that run one at a time. */
  | { readonly kind: 'rule-control'; readonly control: Control }
  /** Finds out whether a request also fails in a simpler case. Unless it checks a guess, the final reads get all of their time. */
  | { readonly kind: 'answer-control'; readonly isForGuess: boolean }
  /** Leaves the cluster alone for a whole deadline before this turn and each later one. */
  | { readonly kind: 'turn-control'; readonly restsFromTurn: number }
  /** Repeats the final reads after a wait if they miss a write, and always in the simulator. */
  | { readonly kind: 'loss-check'; readonly of: ServerPurpose }
  /** Gives a busy loop a whole step limit at full speed, before it is slowed. */
  | { readonly kind: 'full-speed'; readonly of: ServerPurpose }
  /** Prolongs the final wait while a timer or a backlog may repair wrong results. */
  | { readonly kind: 'prolonged'; readonly of: ServerPurpose };

export interface ServerOptions extends Omit<WatchOptions, 'purpose'> {
  /** Default: `verdict`. */
  readonly purpose?: ServerPurpose;
}

/** A started host of servers. */
export interface RunningServers {
  execute(scenario: Scenario, options?: ServerOptions): Promise<RunOutcome>;
  stop(): Promise<void>;
}

export interface RunBehavior {
  /** The time that the system gets to recover, or to repair wrong results. */
  readonly patience: 'short' | 'usual' | 'prolonged';
  /** The guarantees after whose violation the run skips its long waits. With null, it skips none. */
  readonly endsAtViolationOf: readonly Guarantee[] | null;
  readonly endsAtSuspicion: boolean;
  /** Whether a stall is suspected only after the final reads have had all of their time. */
  readonly awaitsFinalReads: boolean;
  /** Whether the final write is sent only if it is valid in every state. */
  readonly mayRejectWrites: boolean;
  readonly confirmsLoss: boolean;
  readonly slowsLoopsLate: boolean;
  readonly restsFromTurn: number;
  readonly control: Control | undefined;
}

const USUAL: RunBehavior = {
  patience: 'usual',
  endsAtViolationOf: null,
  endsAtSuspicion: false,
  awaitsFinalReads: false,
  mayRejectWrites: false,
  confirmsLoss: false,
  slowsLoopsLate: false,
  restsFromTurn: Infinity,
  control: undefined,
};

export const purposeOf = ({ purpose }: ServerOptions): ServerPurpose =>
  purpose ?? { kind: 'verdict' };

export function behaviorOf(options: ServerOptions): RunBehavior {
  const purpose = purposeOf(options);
  switch (purpose.kind) {
    case 'verdict':
      return USUAL;
    case 'search':
      return { ...USUAL, endsAtViolationOf: purpose.guarantees };
    case 'screening':
      return { ...USUAL, endsAtViolationOf: purpose.guarantees, endsAtSuspicion: true };
    case 'guess':
      return { ...USUAL, patience: 'short', endsAtViolationOf: purpose.guarantees ?? null };
    case 'rule-control':
      return { ...USUAL, control: purpose.control };
    case 'answer-control':
      return {
        ...USUAL,
        patience: 'short',
        mayRejectWrites: true,
        awaitsFinalReads: !purpose.isForGuess,
      };
    case 'turn-control':
      return { ...USUAL, restsFromTurn: purpose.restsFromTurn };
    case 'loss-check':
      return { ...behaviorOf({ purpose: purpose.of }), confirmsLoss: true };
    case 'full-speed':
      return { ...behaviorOf({ purpose: purpose.of }), slowsLoopsLate: true };
    case 'prolonged':
      return { ...behaviorOf({ purpose: purpose.of }), patience: 'prolonged' };
  }
}

/** Returns whether the result of a run is only a guess. */
export const isGuess = (options: ServerOptions): boolean =>
  behaviorOf(options).patience === 'short';
