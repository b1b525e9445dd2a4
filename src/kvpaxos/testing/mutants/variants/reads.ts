// Harmless changes that resemble the deliberate read and lease bugs, used to check for false
// positives.

import { compareBallots, sameBallot } from '../../../protocol/ballot.ts';
import { majority, readQuorum } from '../../../protocol/configuration.ts';
import { nextSlot } from '../../../protocol/ids.ts';
import type { CorrectVariant } from './correct-variant.ts';

export const READ_VARIANTS: readonly CorrectVariant[] = [
  {
    name: 'read-by-more-than-half',
    twinOf: 'read-without-quorum',
    description:
      'a read waits for a majority even if a smaller quorum would suffice: a larger quorum is always safe',
    rules: {
      isReadQuorum: (count, configuration) =>
        count >= Math.max(majority(configuration.voters.length), readQuorum(configuration)),
    },
  },
  {
    name: 'read-by-second-round',
    twinOf: 'read-by-old-round',
    description:
      'a read is confirmed by the second heartbeat round after it arrives instead of the first: any later round is safe',
    rules: { confirmingRound: (round) => round + 2 },
  },
  {
    name: 'read-at-noop',
    twinOf: 'read-before-noop',
    description:
      'a new leader serves reads just before it applies its initial no-op: it has already applied every command chosen in earlier terms',
    rules: { mayReadAfter: (openingSlot, next) => openingSlot !== null && next >= openingSlot },
  },
  {
    name: 'lease-honoured-to-the-end',
    twinOf: 'lease-not-honoured',
    description:
      'an acceptor makes no promise until the lease expires, even after a leadership transfer: honoring a lease for longer is safe',
    rules: {
      isBoundByLease: (lease, nowMs, ballot) =>
        nowMs < lease.untilMs && !sameBallot(lease.ballot, ballot),
    },
  },
  {
    name: 'grace-twice-as-long',
    twinOf: 'lease-forgotten',
    description:
      'a restarted acceptor waits for twice the lease duration: any lease that it granted has expired by then',
    rules: { graceAfterRestartMs: (leaseMs) => 2 * leaseMs },
  },
  {
    name: 'lease-on-arrival',
    twinOf: 'read-by-old-round',
    description:
      'a queued read needs no heartbeat round if the leader held its lease when the read arrived: no other leader can have committed a write before then',
    rules: { confirmingRound: (round, heldLease) => (heldLease ? 0 : round + 1) },
  },
  {
    name: 'lease-until-it-promises',
    twinOf: 'lease-outlives-transfer',
    description:
      'a leader keeps its lease after a leadership transfer if phase 1 requires all voters: a successor needs its promise, which makes it step down',
    rules: { transferEndsLease: ({ voters, phase1 }) => phase1 < voters.length },
  },
  {
    name: 'lease-less-both-drifts',
    twinOf: 'lease-outlives-clock',
    description:
      'a leader shortens its lease by twice the clock drift d: the lease is never too long, because 1 - 2d is at most (1 - d) / (1 + d)',
    rules: {
      leaseLastsMs: (leaseMs, driftPerMille) => leaseMs - (2 * leaseMs * driftPerMille) / 1000,
    },
  },
  {
    name: 'local-reads-where-needed',
    twinOf: 'local-reads',
    description:
      'a leader serves reads from its local state if phase 1 requires all voters: a successor needs its promise, which makes it step down',
    rules: {
      mayAnswerLocally: ({ voters, phase1 }, openingSlot, next) =>
        phase1 === voters.length && openingSlot !== null && next > openingSlot,
    },
  },
  {
    name: 'read-here-one-later',
    twinOf: 'read-here-at-once',
    description:
      'a follower waits for one slot beyond the read index if it has accepted a proposal there: the proposal is in flight, and reading newer state is safe',
    rules: {
      readsFrom: (slot, accepted, promised) => {
        const acceptance = accepted.get(slot);
        const isInFlight = acceptance !== undefined && sameBallot(acceptance.ballot, promised);
        return isInFlight ? nextSlot(slot) : slot;
      },
    },
  },
  {
    name: 'lease-after-any-promise',
    twinOf: 'lease-unpromised',
    description:
      'a voter grants a lease without writing its ballot if any promise is already on disk: any promise on disk makes it wait out a lease after a restart',
    rules: { promisesWithLease: ({ round }, isSynced) => round === 0 || !isSynced },
  },
  {
    name: 'later-ballot-in-memory',
    twinOf: 'lease-ballot-in-memory',
    description:
      'a voter writes the ballot of skipped proposals only if it is its first: any ballot on disk makes it wait out a lease after a restart',
    rules: { persistsRaisedBallot: ({ round }) => round === 0 },
  },
  {
    name: 'transfer-ends-older-lease',
    twinOf: 'late-transfer',
    description:
      'a leadership transfer also revokes leases from earlier terms, even those forgotten in a restart: they ended before the transferred term began, and a later term would have left a higher promise',
    rules: { bindsSuccessor: (promised, ballot) => compareBallots(promised, ballot) > 0 },
  },
];
