// What kvpaxos adds to what the lab says of every system: what can be chosen of a cluster and asked of a run,
// invariants, marks, and what replicas and clients do in a trace.

import type { SessionEffect, SessionInput } from './client/session.ts';
import type { KvOperation } from './kv/operation.ts';
import type { Format } from './protocol/configuration.ts';
import type { Settings } from './protocol/settings.ts';
import type { InvariantId } from './replica/invariants.ts';
import type { Effect, Input } from './replica/io.ts';
import type { Mark } from './replica/marks.ts';

/** What became of a message that was sent. */
export interface SentFrame {
  /** Number of the frame in the run, from 0. */
  readonly frame: number;
  readonly to: string;
  /** Virtual times at which it is to arrive: none if it is lost, two if it is doubled. */
  readonly arrivals: readonly number[];
  readonly because: 'sent' | 'noise' | 'fault' | 'override' | 'down';
}

/** One step of one actor; `frame` is the one that was delivered, for a message or request. */
interface Step<Taken, Done> {
  readonly step: number;
  readonly atMs: number;
  readonly input: Taken;
  readonly frame: number | null;
  readonly effects: readonly Done[];
  readonly sent: readonly SentFrame[];
}

declare module '../../lab/scenario/scenario.ts' {
  interface ClientOperations {
    readonly store: KvOperation;
  }
  interface ClusterPlan {
    readonly settings?: Partial<Settings>;
    /** Sizes of the quorums, if they are not majorities. */
    readonly quorums?: { readonly phase1: number; readonly phase2: number };
    /** The newest format that the replicas read at first. */
    readonly software?: Format;
  }
  interface ClientPlan {
    /** It goes through its operations so many times; once by default. */
    readonly rounds?: number;
  }
  interface PlannedOperation {
    /** The replica that is asked first answers itself, after asking the leader. Only for a get. */
    readonly read?: 'here';
  }
  interface Overrides {
    /** The replica's n-th election time-out (from 0) has this jitter. */
    readonly 'election-jitter': {
      readonly replica: number;
      readonly timeout: number;
      readonly ms: number;
    };
  }
  interface Scenario {
    /** Only a quorum is healed at the end, the others stay as they are, cut off from it for ever. */
    readonly progressBy?: 'quorum';
  }
}

declare module '../../lab/generate/draft.ts' {
  interface ClusterKnobs {
    readonly spares: number;
    readonly reads: number;
    readonly elections: number;
    readonly here: number;
    readonly pipeline: number;
    readonly snapshots: number;
    readonly sessions: number;
    readonly clocks: number;
    readonly quorums: number;
    readonly software: number;
    readonly limits: number;
    readonly core: number;
  }
}

declare module '../../lab/run/outcome.ts' {
  interface Marks extends Record<Mark, true> {}
  interface Invariants extends Record<InvariantId, true> {}
  interface TraceEntries {
    readonly replica: Step<Input, Effect> & { readonly replica: number };
    /** `session` names the client's session: the process that it was when it began. */
    readonly client: Step<SessionInput, SessionEffect> & { readonly session: number };
  }
}
