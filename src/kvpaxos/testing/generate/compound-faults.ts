// Generates compound faults for the strategy named `scenes`. A compound fault is a scripted
// sequence of faults, combined with cluster and client settings that make its effects observable.

import type { Fault } from '../../../lab/faults/fault.ts';
import type { FaultScript } from './fault-scripts.ts';
import {
  cutPower,
  isolateLeader,
  isolateTwoLeaders,
  duplicateMinorityVotes,
  transferAndIsolate,
  transferEarlyAndIsolate,
  delayTransfer,
  delayHeartbeatResponses,
  restartLeaseGrantors,
  replaceVotersAcrossPartition,
  replaceVotersWithoutLeader,
  isolateBeyondLease,
  catchUpStaleLeader,
  reelectAfterLostProposal,
  restartOthers,
  removeAndIsolate,
  crashSuccessiveLeaders,
  dropRepliesAndCrash,
} from './fault-scripts.ts';
import type { Draft, FaultDraft, Knobs } from '../../../lab/generate/draft.ts';
import { CLUSTER_KNOBS_MAX } from './knobs.ts';
import { SLOW_LEADER_CLOCK } from './cluster.ts';
import type { FaultLimits } from '../../../lab/faults/descriptor.ts';
import { damageUndecided, expandFaultDraft } from './faults.ts';
import { pick } from '../../../lab/generate/pick.ts';

/** Adjusts a case's random cluster and client parameters to suit a scripted sequence of faults. */
type KnobSetup = (knobs: Knobs) => Knobs;

/**
 * The values of the random parameter `reads` that select read-index reads, a 450 ms lease and a
 * 1,450 ms lease.
 */
const BY_INDEX = 0;
const BY_LEASE = 4;
const BY_LONG_LEASE = 5;
const READ_MODES = [BY_INDEX, BY_LEASE, BY_LONG_LEASE];

/**
 * Makes some clients read-only. A writer abandons an isolated leader when its writes stall, but a
 * reader stays and can observe stale values. Also slows all clients, so that they are still active
 * when the faults end.
 */
const withReadOnlyClients: KnobSetup = (knobs) => ({
  ...knobs,
  roles: knobs.roles === 0 ? 3 : 2,
  pace: 2 + (knobs.pace % 3),
  cluster: { ...knobs.cluster, reads: pick(READ_MODES, knobs.cluster.reads, 0) },
});

/** Default reads, limits and sessions, so that only the scripted faults can make a request fail. */
const DEFAULT_KNOBS = { reads: BY_INDEX, limits: 0, sessions: 0 };

/**
 * Slows elections, so that an isolated leader keeps its role for two seconds and is not replaced
 * quickly. All clients use one key.
 */
const withSlowElections: KnobSetup = (knobs) => ({
  ...knobs,
  clients: 2 + (knobs.clients % 2),
  keys: 0,
  roles: 2,
  pace: 2,
  cluster: { ...knobs.cluster, ...DEFAULT_KNOBS, elections: CLUSTER_KNOBS_MAX.elections },
});

/** Selects a long lease and gives the leader the slowest permitted clock. */
const withSlowLeader: KnobSetup = (knobs) => {
  const slow = withSlowElections(knobs);
  return {
    ...slow,
    clients: 1,
    roles: 3,
    pace: 3,
    cluster: { ...slow.cluster, reads: BY_LONG_LEASE, clocks: SLOW_LEADER_CLOCK },
  };
};

/** Selects lease reads and majority quorums. */
const withLeaseReads: KnobSetup = (knobs) => {
  const slow = withSlowElections(knobs);
  const cluster = { ...slow.cluster, spares: 0, reads: BY_LEASE, elections: 0, quorums: 0 };
  return { ...slow, roles: 2 + (knobs.roles % 2), pace: 3 + (knobs.pace % 2), cluster };
};

/**
 * Adds enough spare replicas (initially non-voting) to form a quorum together with one original
 * voter.
 */
const withManySpares: KnobSetup = (knobs) => {
  const base = withReadOnlyClients(knobs);
  return {
    ...base,
    roles: 0,
    clients: 2 + (knobs.clients % 2),
    cluster: { ...base.cluster, ...DEFAULT_KNOBS, spares: CLUSTER_KNOBS_MAX.spares },
  };
};

interface CompoundFault {
  readonly script: FaultScript;
  readonly setup: KnobSetup;
}

const withDefaultSetup = (script: FaultScript): CompoundFault => ({
  script,
  setup: withReadOnlyClients,
});
const DEFAULT_COMPOUND_FAULT = withDefaultSetup(isolateLeader);
const tripleWeight = (compoundFault: CompoundFault): CompoundFault[] => [
  compoundFault,
  compoundFault,
  compoundFault,
];

/**
 * The fault scripts to choose from. Scripts that rarely trigger their target bug are listed several
 * times, so that they are chosen more often.
 */
const COMPOUND_FAULTS: readonly CompoundFault[] = [
  ...[
    isolateLeader,
    isolateTwoLeaders,
    crashSuccessiveLeaders,
    dropRepliesAndCrash,
    duplicateMinorityVotes,
  ].map(withDefaultSetup),
  ...[
    transferAndIsolate,
    transferAndIsolate,
    removeAndIsolate,
    removeAndIsolate,
    restartOthers,
    restartOthers,
  ].map(withDefaultSetup),
  ...tripleWeight(withDefaultSetup(damageUndecided)),
  withDefaultSetup(damageUndecided),
  ...tripleWeight(withDefaultSetup(reelectAfterLostProposal)),
  { script: replaceVotersAcrossPartition, setup: withManySpares },
  ...tripleWeight({ script: replaceVotersWithoutLeader, setup: withManySpares }),
  { script: isolateBeyondLease, setup: withSlowLeader },
  ...tripleWeight({ script: transferEarlyAndIsolate, setup: withSlowElections }),
  { script: catchUpStaleLeader, setup: withSlowElections },
  { script: restartLeaseGrantors, setup: withLeaseReads },
  { script: delayTransfer, setup: withLeaseReads },
];

/** Selects a long lease without clock drift. */
const withLongLease: KnobSetup = (knobs) => {
  const { cluster, ...slow } = withSlowLeader(knobs);
  return { ...slow, cluster: { ...cluster, clocks: 0 } };
};

/**
 * The fault scripts used instead of `COMPOUND_FAULTS` when `selectSpecialCase` returns `faults`.
 */
const SPECIAL_COMPOUND_FAULTS: readonly CompoundFault[] = [
  withDefaultSetup(cutPower),
  { script: delayHeartbeatResponses, setup: withLongLease },
];

/**
 * Selects a fault script from the random values in `draft`. Returns null if an unscripted fault
 * should be generated instead.
 */
function selectCompoundFault(
  { kind, moment }: FaultDraft,
  usesSpecialFaults: boolean,
): CompoundFault | null {
  return kind % 4 === 3
    ? null
    : pick(
        usesSpecialFaults ? SPECIAL_COMPOUND_FAULTS : COMPOUND_FAULTS,
        moment,
        DEFAULT_COMPOUND_FAULT,
      );
}

/** Returns whether the system under test supports all of the faults. */
function areSupported(faults: readonly Fault[], { suffered }: FaultLimits): boolean {
  return faults.every(({ kind }) => suffered.includes(kind));
}

/**
 * Generates a draft's compound fault. Falls back to ordinary faults if none is selected or the
 * system does not support it.
 */
export function generateCompoundFault(
  draft: FaultDraft,
  context: FaultLimits,
  usesSpecialFaults: boolean,
): Fault[] {
  const atMs = Math.floor((draft.at * context.horizonMs) / 100);
  const faults = selectCompoundFault(draft, usesSpecialFaults)?.script(draft, context, atMs);
  return faults !== undefined && areSupported(faults, context)
    ? faults
    : expandFaultDraft(draft, context);
}

/**
 * Returns the case's random parameters, adjusted to suit the first fault script that the case uses.
 */
export function knobsForCompoundFault(draft: Draft, usesSpecialFaults: boolean): Knobs {
  const {
    knobs,
    faults: [first],
  } = draft;
  const compoundFault = first === undefined ? null : selectCompoundFault(first, usesSpecialFaults);
  const { setup } = compoundFault ?? DEFAULT_COMPOUND_FAULT;
  return setup(knobs);
}
