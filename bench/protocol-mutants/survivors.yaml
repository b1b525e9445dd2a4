# Explains why each surviving mutant is harmless. The explanations are model-labelled, based on
# reading the source. A mutant is harmless if it keeps the guarantees on results, durability,
# liveness and limits in docs/kvpaxos/protocol.md and docs/kvpaxos/usage.md. List a survivor that
# violates one of them under `missed`. Each key is a source path followed by the mutated line.

# These mutants return correct results, but take more time or more messages.
slower:
  'replica/reads.ts: if (!(needsNextRound && !replica.gathersReads)) startHeartbeatRound(step, role);': 'Reads that arrive during a heartbeat round wait for the next heartbeat, and the leader starts unnecessary rounds.'
  'replica/reads.ts: const needsNextRound = replica.reads.some(({ round }) => round >= role.round);': 'The leader starts an unnecessary heartbeat round.'
  'replica/reads.ts: if (!(selfVote(replica, leader) === 1)) sentAtMs.push(nowMs);': 'The leader does not count itself toward its lease, so it confirms reads with a quorum more often.'
  'replica/reads.ts: return leaseStartMs - rules.leaseLastsMs(settings.leaseMs, settings.clockDriftPerMille);': 'The lease is never valid, so the leader confirms every read with a quorum.'
  "replica/election.ts: if (replica.role.kind === 'follower') replica.lostElections++;": 'The election backoff grows on follower timeouts instead of lost elections.'
  'replica/election.ts: return compareBallots(message.promised, role.ballot) >= 0;': 'A candidate restarts its election when a duplicate of its prepare is rejected.'
  "replica/election.ts: if (role.kind !== 'follower' && leader !== peer || configuration === null) return [];": 'A follower starts a pre-vote when any peer disconnects. Replicas that still reach the leader reject it.'
  'replica/election.ts: const afterMs = (earlierVoters.length - 0.5) * settings.heartbeatMs;': 'Followers start a pre-vote one heartbeat earlier after the leader disconnects.'
  'replica/catch-up.ts: let isSuperseded = true;': 'A leader or candidate steps down whenever it receives catch-up decisions, which is always safe.'
  'replica/snapshots.ts: } else if (index >= 0) return;': 'A replica waits for the next message from the leader before it requests the rest of a snapshot.'
  'replica/snapshots.ts: } else if (!(index > 0)) return;': 'A duplicated snapshot chunk causes a duplicate request for the next chunk.'
  'paxos/rules.ts: mayInstall: (slot, nextToApply) => slot >= nextToApply,': 'A replica installs a snapshot that equals its current state.'
  'paxos/rules.ts: isOverdue: (age) => age >= 0,': 'Proposals are retransmitted one heartbeat earlier.'
  'replica/replica.ts: if (leader !== null || voterOf(configuration, leader) !== undefined) return leader;': 'Clients are redirected to a removed leader, which redirects them again.'
  'client/session.ts: leader === from &&': 'A client ignores redirects and tries each replica in rotation.'
  'client/session.ts: if (!isWrite(pending) && pending.sentTo === null) return completed;': 'A read that times out ends its session unnecessarily, but every reported outcome remains correct.'
  'client/session.ts: if (session.target !== replica) session.target = nextReplica(session);': 'A client switches replicas when another replica disconnects, and detects the loss of its own only by a timeout.'
  'paxos/acceptor.ts: if (!(slot - openFrom <= accepted.size)) {': 'The acceptor computes the same sum by the slower method.'

# These mutants behave exactly like unmodified kvpaxos.
equivalent:
  "replica/step.ts: input.message.kind !== 'request' &&": 'Both code paths send the proposals for a client message within the same step.'
  'replica/replica.ts: export function isServing(replica: Replica, usesReadIndex = true): boolean {': 'The correct rule ignores this argument.'
  'replica/reads.ts: if (leaseMs > 0 || !leader.isLeaseGivenUp) {': 'The leader records a lease that is never checked, or that its successor revokes.'
  'replica/reads.ts: if (!(leaseMs > 0 && !leader.isLeaseGivenUp)) {': 'The leader grants no lease to itself. It rejects pre-votes while it leads, and steps down when it makes a promise.'
  'paxos/proposer.ts: for (const slot of log.decided.keys()) if (slot >= end) ;': 'Every quorum has a member that accepted each decided slot, so the promises already cover those slots.'
  'kv/commit.ts: leftEntries.length === rightEntries.length ||': 'Commands with the same client, request and sequence number always contain the same commit.'
  'replica/replica.ts: return client * 0x10_0000 - (request & 0xf_ffff);': 'The request keys change, but remain unique.'
  'replica/leader.ts: if (message.decidedUpTo >= progress.decidedUpTo) progress.decidedUpTo = message.decidedUpTo;': 'The additional case assigns a field the value that it already has.'
  'replica/leader.ts: if (progress !== undefined) ;': 'A follower that accepts a proposal also responds to the next heartbeat, which marks it as reachable.'
  'paxos/acceptor.ts: if (slot - openFrom < accepted.size) {': 'Both branches compute the same sum.'
  'paxos/acceptor.ts: if (affectsCounters) discardWhere(acceptor, ({ slot }) => slot <= base);': 'The branch is unreachable: a correct replica compacts only decided slots, and never while an acceptance is lost.'
  'paxos/acceptor.ts: contiguousRange.end >= decidedUpTo &&': 'A cached range that ends at the first undecided slot gives the same result as a new range that starts there.'

# These mutants shift an internal limit by one, which no guarantee depends on.
off-by-one:
  'client/session.ts: lastSequence > acknowledged + UNACKNOWLEDGED_WRITES_MAX;': 'A client sends one write beyond the pipeline limit, receives a busy response and retries.'
  'replica/step.ts: if (acceptor.openUnits > scaleLimit(HELD_UNITS, settings)) {': 'An acceptor that is exactly at its size limit accepts one more message, as it does just below the limit.'
  'paxos/rules.ts: nowMs <= lease.untilMs &&': 'A follower still honors a lease at its exact expiry time.'
  'replica/reads.ts: return nowMs <= leaseUntilMs(replica, leader, nowMs, replica.rules);': 'The leader uses its lease at the exact expiry time. This is safe because the followers started their timers later.'
  'paxos/rules.ts: hasCaughtUp: (member, leader) => member + CAUGHT_UP_SLOTS > leader,': 'A new voter must be within 63 slots of the leader instead of 64.'
  'replica/request-order.ts: if (nowMs - sinceMs <= afterMs) return;': 'An out-of-order request stays buffered slightly longer, at most until the client retries it.'
  'kv/expiry.ts: if (expiries.queue.length > Math.max(QUEUE_MIN, 2 * expiries.at.size)) rebuildQueue(expiries);': 'The expiry queue is rebuilt one entry later.'
  'kv/changes.ts: while (changes.slots.length >= changes.slotsMax || changes.units > unitsMax)': 'The change feed discards old entries one slot earlier.'
  'paxos/acceptor.ts: for (let at = fromSlot; at <= acceptor.openFrom && sum <= units; at = nextSlot(at)) {': 'One slot is counted twice, so the acceptor sends decisions instead of a promise at a slightly lower size.'

# These mutants affect only coverage points and descriptive text.
diagnostics:
  "replica/leader.ts: if (barrier === null) recordCoverage(step, 'configuration-inherited');": 'Only a coverage point changes.'
  'replica/election.ts: if (accepted.some(({ command }) => command !== null))': 'Only a coverage point changes.'
  "replica/catch-up.ts: if (firstUndecided >= before) recordCoverage(step, 'caught-up');": 'A coverage point changes, and redundant decisions may trigger one extra catch-up request.'
  "replica/step.ts: if (replica.acceptor.accepted.size >= 0) recordCoverage(step, 'restarted-with-acceptances');": 'Only a coverage point changes.'
  "replica/reads.ts: if (role.kind !== 'leader' || settings.reads !== 'lease' && role.isLeaseGivenUp) return null;": 'Only the lease information in reports changes.'
  'replica/salvage.ts: return [...accepted.keys()].filter((later) => later >= slot).length;': 'Only the reported number of discarded commands changes, if the first of them is corrupt.'
