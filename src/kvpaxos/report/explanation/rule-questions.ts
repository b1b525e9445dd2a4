// Phrases each kvpaxos rule as a question, so that reports can explain the purpose of a rule that
// returned an incorrect result.

import type { SessionRules } from '../../client/outcome.ts';
import type { Rules } from '../../paxos/rules.ts';

const REPLICA_QUESTIONS: Readonly<Record<keyof Rules, string>> = {
  bytesRead: 'How many bytes of this short disk read are used?',
  isOwnFolder: 'May the replica open this data directory?',
  isHolderGone: 'May a second process take the lock on this data directory?',
  mayPromise: 'May an acceptor promise this ballot, given its earlier promise?',
  mayAccept: 'May an acceptor accept a proposal in this ballot, given its earlier promise?',
  mayAcceptBeyondGap: 'May a proposal be accepted while an earlier proposal is missing?',
  truncatesBeyond: 'Which acceptances in later slots are discarded when this proposal is accepted?',
  acceptanceRecords: 'Which records must be on disk before an acceptance is sent?',
  promiseRecords: 'Which records must be on disk before a promise is sent?',
  reportsLost: 'Is an acceptance reported if its command was lost in a damaged sector?',
  reports: 'Which acceptances does this promise report?',
  beginsNewLife:
    'Must a replica whose disk is lost or suspect rejoin as a new acceptor generation?',
  isForgotten:
    'Must the acceptor reject this prepare because it has compacted some of the requested slots?',
  roundAfter: 'What is the highest known round after a peer reports its own?',
  counts: 'Does a vote from this generation of the replica count?',
  isOfReign: 'Does this acceptance count in the current term?',
  voterFor: 'Which voter is this acceptance credited to?',
  isOverdue: 'Should this proposal be resent?',
  isPhase1Quorum: 'Do these promises form a phase 1 quorum?',
  isPhase2Quorum: 'Do these acceptances form a phase 2 quorum?',
  mayHaveChosen: 'Could the acceptors with unknown state have chosen a command on their own?',
  chooseCommand: 'What must be proposed at this slot, given what a quorum accepted there?',
  isOvertaken: 'Does this decision show that the leader has been superseded?',
  endsOpening: 'Is this recovered command the last that the new leader may propose in its term?',
  awaitsSuccessorMs:
    'How long does a former leader wait for a successor before starting an election?',
  sendsMissedDecisions: 'Is a candidate with this configuration sent the decisions that it missed?',
  showsGap: 'Does this message reveal a gap in the log?',
  isDecidedAs: 'Is the locally accepted command the one that was decided for this slot?',
  nextToApply: 'Which slot may be executed now?',
  mayInstall: 'May this snapshot replace the current state?',
  snapshotSlot: 'Which slot does this snapshot record as its log position?',
  snapshotConfiguration:
    'Which configuration does a snapshot contain when a later one has been accepted locally?',
  snapshotSessions: 'Which sessions does a snapshot contain?',
  resumesAt: 'At which slot does execution resume after a snapshot is installed?',
  endsReign: 'Does a new configuration end the leader’s term?',
  refusesConfiguration: 'What reason, if any, is there to reject this configuration?',
  hasCaughtUp: 'Has a new member caught up?',
  mayServe: 'May this replica serve clients and start elections in its current configuration?',
  mayAnswerLocally:
    'May the leader serve a read from its own state without contacting other replicas?',
  confirmingRound: 'What is the earliest heartbeat round that can confirm this read?',
  isReadQuorum: 'Do these heartbeat responses prove that there is no newer leader?',
  mayReadAfter: 'Has the leader executed the no-op of its term, so that it may serve reads?',
  readsFrom: 'Which slot must a follower reach before it serves this read?',
  hidesBeforeEnd: 'Does this read treat a key as absent before the log has expired it?',
  givesUpRead: 'Is a read abandoned after waiting this long?',
  leaseLastsMs: 'For how many milliseconds may a leader rely on its lease?',
  isBoundByLease: 'Does a lease forbid voting for this ballot?',
  promisesWithLease: 'Must a lease’s ballot be promised on disk before it is granted?',
  persistsRaisedBallot: 'Is a ballot written to disk when none of its proposals is accepted?',
  bindsSuccessor: 'Does a lease also bind the target of a leadership transfer?',
  graceAfterRestartMs:
    'For how many milliseconds after a restart must an acceptor honor a lease that it may have granted?',
  transferEndsLease: 'Does a leadership transfer end the lease?',
  answersEarly: 'What response may a client receive before its request is decided?',
  casHolds: 'Does this compare-and-swap succeed, given the value at execution time?',
  commits: 'Does this commit take effect, and what does it write?',
  answered: 'Which waiting request receives the result of this slot?',
  stopsWaiting: 'Does a leader that steps down stop waiting for its pending proposals?',
  resultAgain: 'What is returned for a request that was already executed?',
  sessionToEvict: 'Which session is evicted when the session limit is exceeded?',
  isDuplicate: 'Was this request executed before?',
  skipsExecuted: 'Is an already executed request skipped?',
  isNext: 'Is this request the next in its session’s sequence?',
  holdsEarly: 'Does the leader buffer this out-of-order request until its predecessors arrive?',
  isExpired: 'Has this session expired?',
  executesUnknown: 'Is a request from an unknown session executed?',
};

const CLIENT_QUESTIONS: Readonly<Record<keyof SessionRules, string>> = {
  whenSilent: 'What is the outcome of an operation that was sent but received no response?',
  whenExpired: 'What is the outcome of an operation that received the response “session expired”?',
  nextToAsk: 'Which replica does the client try next?',
};

/** The question that each rule decides, keyed by rule name. */
export const RULE_QUESTIONS: Readonly<Record<string, string>> = {
  ...REPLICA_QUESTIONS,
  ...CLIENT_QUESTIONS,
};
