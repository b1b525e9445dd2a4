// A fault descriptor defines how one kind of fault is validated, generated, shrunk and described. A
// system can add its own descriptors to `COMMON_FAULTS`.

import type * as z from 'zod';
import type { FaultDraft } from '../generate/draft.ts';
import type { Choose } from '../generate/pick.ts';
import type { Naming } from './describe.ts';
import type { FaultKind, Faults, Target, FaultTiming } from './fault.ts';
import type { ReplicaValidator } from './schema-parts.ts';

/**
 * A renumbering of replicas. `has` reports whether a replica still exists. `name` maps an old index
 * to a new index, and also accepts the index of a removed replica.
 */
export interface ReplicaMapping {
  readonly has: (id: number) => boolean;
  readonly name: (id: number) => number;
}

/** The constraints that generated faults must satisfy. */
export interface FaultLimits {
  /** The total number of replicas, including spares. */
  readonly replicas: number;
  /** The number of initial voters. */
  readonly voters: number;
  readonly horizonMs: number;
  readonly kinds: readonly (keyof Faults)[];
  /** All fault kinds that the system under test supports. */
  readonly suffered: readonly FaultKind[];
  /** The descriptor of each fault kind. */
  readonly described: FaultDescriptors;
}

export interface FaultDescriptor<Kind extends keyof Faults> {
  /**
   * The bit that enables this fault kind in a generated case's `faultKinds` mask. Saved campaigns
   * contain these masks, so the bit must never change. Two kinds may share a bit only if no system
   * supports both.
   */
  readonly bit: number;
  /** The schema of the fault in scenario files. Fields are written in the order of its keys. */
  readonly schema: z.ZodObject & {
    readonly _zod: { readonly output: { readonly kind: Kind } & Faults[Kind] };
  };
  /** Passes each replica index in the fault, with its field path, to `validator`. */
  check(fault: Faults[Kind], validator: ReplicaValidator): void;
  /**
   * Converts the random numbers of a fault draft into the fields specific to this fault kind. Any
   * timing fields in the result replace the generated timing.
   */
  draw(
    draft: FaultDraft,
    limits: FaultLimits,
  ): Omit<Faults[Kind], keyof FaultTiming> & Partial<FaultTiming>;
  /**
   * Returns the fault with its replicas renumbered. The caller has already renumbered the trigger.
   */
  renamed(fault: Faults[Kind], mapping: ReplicaMapping): Faults[Kind];
  /**
   * Returns the fields that redirect the fault to `target`. Omit for faults without a target
   * replica.
   */
  elsewhere?(target: Target, choose: Choose): Partial<Faults[Kind]>;
  /** Returns simpler versions of the fault for the shrinker to try. Default: none. */
  simpler?(fault: Faults[Kind]): Faults[Kind][];
  /**
   * Marks a crash with additional damage. The shrinker tries to replace such a fault with a plain
   * crash.
   */
  readonly isWorseCrash?: true;
  /** The state of the target replica during the fault. Omit if the replica keeps running. */
  readonly state?: 'down' | 'paused' | 'failing';
  /**
   * Marks an operator action, which is retried until it succeeds or the fault's duration has
   * passed.
   */
  readonly isAsked?: true;
  /**
   * Describes the fault's effect in a sentence. `targetName` is empty if the fault has no target
   * replica. `size` is the number of replicas, or null if unknown.
   */
  tell(fault: Faults[Kind], targetName: string, size: number | null, naming?: Naming): string;
  /** Extra detail that long descriptions append after a semicolon. */
  readonly more?: string;
  /**
   * Describes the end of the fault. Omit if another event, such as a replica's restart, already
   * shows the end.
   */
  readonly tellEnd?: (targetName: string) => string;
  /** Returns a short label for diagrams. Default: the fault's kind and target. */
  label?(fault: Faults[Kind], targetName: string, naming?: Naming): string;
}

/** Fault descriptors by kind, in display order. */
export type FaultDescriptors = {
  readonly [Kind in keyof Faults]?: FaultDescriptor<Kind>;
};
