// Explains why a replica sent a suspicious response, for example how it confirmed a read or which
// command's result it returned. The required state is built up one trace entry at a time.

import type { RunOperation } from '../../../../lab/narrative/events.ts';
import { describeLogCommand } from './chosen-twice.ts';
import type { PaxosTracker } from './paxos-tracker.ts';
import type { SlotFacts } from './log-model.ts';
import { replicaName, requestName } from './names.ts';
import type { Ballot, Command, EffectOf, ReplicaEntry } from './traces.ts';
import { ballotName, isBelow } from './traces.ts';
import { describeOperationResult } from './descriptions.ts';

/** A leader's state during one term. */
interface Term {
  readonly ballot: Ballot;
  /** When each round of heartbeats was sent. */
  readonly sentAtMs: Map<number, number>;
  /** The latest heartbeat round that each voter acknowledged. */
  readonly ackedRounds: Map<number, number>;
  /**
   * The slot of the no-op that a new leader proposes after it has proposed the commands left by
   * earlier leaders.
   */
  noopSlot: number | null;
}

/** The state of one replica, reconstructed from the trace. */
interface Responder {
  term: Term | null;
  /** The next slot to execute. */
  next: number;
  /** The slot of the snapshot that was just installed. Reset to null when a slot is executed. */
  restored: number | null;
  /** The slot of an installed snapshot, and the first slot executed after it. */
  resumedAt: readonly [restored: number, slot: number] | null;
  /** The time at which each read first arrived, keyed by request name. */
  readonly readArrivalsMs: Map<string, number>;
  /** The latest read index received for a follower read, and the leader that sent it. */
  readIndex: { readonly slot: number; readonly by: number } | null;
}

/** Reconstructed replica states, keyed by replica ID. */
export type Responders = Map<number, Responder>;

type Facts = ReadonlyMap<number, SlotFacts>;
type Reply = EffectOf<'reply'>['message'] & { readonly kind: 'reply' };

function responderOf(responders: Responders, replica: number): Responder {
  const existing = responders.get(replica);
  if (existing !== undefined) return existing;
  const fresh: Responder = {
    term: null,
    next: 0,
    restored: null,
    resumedAt: null,
    readArrivalsMs: new Map(),
    readIndex: null,
  };
  responders.set(replica, fresh);
  return fresh;
}

function recordInput(responder: Responder, { input, atMs }: ReplicaEntry): void {
  if (input.kind === 'start') {
    responder.term = null;
    responder.next = 0;
    responder.restored = null;
    responder.readIndex = null;
    responder.readArrivalsMs.clear();
  } else if (input.kind === 'client' && input.message.kind === 'read') {
    const name = requestName(input.message.client, input.message.request);
    if (!responder.readArrivalsMs.has(name)) responder.readArrivalsMs.set(name, atMs);
  } else if (input.kind === 'message') {
    const { message, from } = input;
    if (message.kind === 'read-at') responder.readIndex = { slot: message.slot, by: from };
    const { term } = responder;
    if (message.kind !== 'heard' || term === null) return;
    if (ballotName(message.ballot) !== ballotName(term.ballot)) return;
    term.ackedRounds.set(from, Math.max(term.ackedRounds.get(from) ?? 0, message.round));
  }
}

function recordEffect(
  responder: Responder,
  entry: ReplicaEntry,
  effect: ReplicaEntry['effects'][0],
) {
  const { term } = responder;
  if (effect.kind === 'lead') {
    const { ballot } = effect;
    responder.term = { ballot, sentAtMs: new Map(), ackedRounds: new Map(), noopSlot: null };
  } else if (effect.kind === 'follow') responder.term = null;
  else if (effect.kind === 'apply') {
    responder.next = effect.slot + 1;
    if (responder.restored !== null) responder.resumedAt = [responder.restored, effect.slot];
    responder.restored = null;
  } else if (effect.kind === 'install') {
    responder.next = effect.slot;
    responder.restored = effect.slot;
  }
  if ((effect.kind === 'send' || effect.kind === 'self') && term !== null) {
    const { message } = effect;
    if (message.kind === 'heartbeat') term.sentAtMs.set(message.round, entry.atMs);
    if (message.kind !== 'accept' || term.noopSlot !== null) return;
    const last = message.entries.at(-1);
    if (last?.command.kind === 'noop') term.noopSlot = last.slot;
  }
}

/** Returns the replicas that acknowledged a heartbeat sent at or after `sinceMs`. */
function acknowledgedSince({ ackedRounds, sentAtMs }: Term, sinceMs: number): number[] {
  return [...ackedRounds].flatMap(([replica, round]) => {
    return (sentAtMs.get(round) ?? -1) >= sinceMs ? [replica] : [];
  });
}

/** Describes the latest heartbeat that each voter acknowledged, by the time it was sent. */
function describeLatestAcks({ ackedRounds, sentAtMs }: Term): string {
  const all = [...ackedRounds].sort(([left], [right]) => left - right);
  if (all.length === 0) return 'no follower has acknowledged a heartbeat';
  const names = all.map(([replica, round], index) => {
    const phrase = index === 0 ? 'last acknowledged the heartbeat from' : 'the one from';
    return `${replicaName(replica)} ${phrase} ${String(sentAtMs.get(round) ?? 0)} ms`;
  });
  return names.join(', ');
}

function explainPendingNoop(name: string, { term, next }: Responder): string | null {
  const noopSlot = term?.noopSlot ?? null;
  if (noopSlot === null || next > noopSlot) return null;
  const noopText = `its term starts with a no-op at slot ${String(noopSlot)}`;
  return next === 0
    ? `${name} has executed nothing yet; ${noopText}`
    : `${name} has executed slots up to ${String(next - 1)}; ${noopText}`;
}

/** Returns whether any replica has become leader with a higher ballot. */
function isSuperseded({ highestBallot }: PaxosTracker, { ballot }: Term): boolean {
  return highestBallot !== null && isBelow(ballot, highestBallot);
}

/**
 * Explains why a read may be stale, for example because no quorum confirmed the leader after the
 * read arrived. Returns null if nothing is suspicious.
 */
function explainRead(
  tracker: PaxosTracker,
  responder: Responder,
  entry: ReplicaEntry,
  name: string,
): string | null {
  const { term, readIndex, next } = responder;
  const replicaLabel = replicaName(entry.replica);
  const marks = new Set(
    entry.effects.flatMap((effect) => (effect.kind === 'mark' ? [effect.mark] : [])),
  );
  if (marks.has('read-here') && readIndex !== null) {
    if (next >= readIndex.slot) return null;
    const executedText = next === 0 ? 'nothing' : `only slots up to ${String(next - 1)}`;
    return `${replicaName(readIndex.by)} requires slot ${String(readIndex.slot - 1)} for this read, but ${replicaLabel} has executed ${executedText}`;
  }
  if (term === null) return null;
  if (marks.has('read-by-lease')) {
    const pendingNoop = explainPendingNoop(replicaLabel, responder);
    if (pendingNoop !== null || !isSuperseded(tracker, term)) return pendingNoop;
    return `${replicaLabel} relies on its lease: ${describeLatestAcks(term)}`;
  }
  const arrivalMs = responder.readArrivalsMs.get(name) ?? entry.atMs;
  const confirmers = acknowledgedSince(term, arrivalMs);
  if (!marks.has('read-confirmed') && entry.input.kind === 'client') {
    return `${replicaLabel} does not confirm that it is still the leader`;
  }
  if (confirmers.length > 0) return explainPendingNoop(replicaLabel, responder);
  const wasHeartbeatSent = [...term.sentAtMs.values()].some((sentAtMs) => sentAtMs >= arrivalMs);
  if (wasHeartbeatSent) {
    const sent = `${replicaLabel} sent a heartbeat for the read received at ${String(arrivalMs)} ms`;
    return `${sent} and treats the read as confirmed without any acknowledgment`;
  }
  const explanation = `${replicaLabel} confirms the read from ${String(arrivalMs)} ms with old heartbeats`;
  return `${explanation}: ${describeLatestAcks(term)}`;
}

/**
 * Returns an explanation if, in this step, the replica resumes at the wrong slot after installing a
 * snapshot.
 */
export function explainWrongResumeSlot(
  responders: Responders,
  { replica, effects }: ReplicaEntry,
): string[] {
  const [restored, slot] = responders.get(replica)?.resumedAt ?? [0, -1];
  const isInThisStep = effects.some((effect) => effect.kind === 'apply' && effect.slot === slot);
  if (!isInThisStep || slot === restored) return [];
  const state =
    restored === 0
      ? 'the state before slot 0'
      : `a snapshot of the slots below ${String(restored)}`;
  const next = `slot ${String(slot)} instead of slot ${String(restored)}`;
  return [`${replicaName(replica)} started from ${state} and resumes at ${next}`];
}

/**
 * Returns the first slot and command executed after the effect at `index`. A replica emits a
 * response just before the corresponding `apply` effect.
 */
function executedAfter(
  tracker: PaxosTracker,
  entry: ReplicaEntry,
  index: number,
): [number, Command] | null {
  const apply = entry.effects.slice(index).find((effect) => effect.kind === 'apply');
  if (apply === undefined) return null;
  const decision = tracker.decisions
    .get(apply.slot)
    ?.findLast((candidate) => candidate.replica === entry.replica);
  return decision === undefined ? null : [apply.slot, decision.command];
}

function isRequest(command: Command, name: string): boolean {
  return command.kind === 'request' && requestName(command.client, command.request) === name;
}

function slotOf(tracker: PaxosTracker, replica: number, name: string): number | null {
  for (const [slot, decisions] of tracker.decisions) {
    if (
      decisions.some(
        (decision) => decision.replica === replica && isRequest(decision.command, name),
      )
    )
      return slot;
  }
  return null;
}

/**
 * Finds the latest request that the replica knows to be decided in the session of the request at
 * `slot`. Returns its slot and command, or null if the session has no later request.
 */
function lastRequestInSession(
  tracker: PaxosTracker,
  replica: number,
  slot: number,
): [number, Command] | null {
  const request = tracker.decisions
    .get(slot)
    ?.find((decision) => decision.replica === replica)?.command;
  if (request?.kind !== 'request') return null;
  let last: [number, Command] | null = null;
  for (const [decidedSlot, decisions] of tracker.decisions) {
    const command = decisions.find((decision) => decision.replica === replica)?.command;
    if (command?.kind !== 'request' || command.session !== request.session) continue;
    if (last === null || decidedSlot > last[0]) last = [decidedSlot, command];
  }
  return last !== null && last[0] > slot ? last : null;
}

/**
 * Returns an explanation if a compare-and-swap succeeded although the preceding slots left a
 * different value.
 */
function explainCas(
  facts: Facts,
  { effects }: ReplicaEntry,
  index: number,
  slot: number,
  command: Command,
): string | null {
  const effect = effects[index];
  const isDone = effect?.kind === 'reply' && 'result' in effect.message && effect.message.result;
  const before = facts.get(slot)?.previousValue;
  if (command.kind !== 'request' || command.operation.kind !== 'cas' || before === undefined) {
    return null;
  }
  const { key, from } = command.operation;
  if (isDone !== true || before === from) return null;
  const value = describeOperationResult({ kind: 'get', key }, before);
  return `the operation is at slot ${String(slot)}, and after the preceding slots ${value}`;
}

/**
 * Explains a suspicious response to a write. Returns null if the response comes from correctly
 * executing that write in this step.
 */
function explainWrite(
  tracker: PaxosTracker,
  entry: ReplicaEntry,
  index: number,
  name: string,
  operations: ReadonlyMap<string, RunOperation>,
  facts: Facts,
): string | null {
  const replicaLabel = replicaName(entry.replica);
  const executed = executedAfter(tracker, entry, index);
  if (executed !== null) {
    const [slot, command] = executed;
    if (isRequest(command, name)) return explainCas(facts, entry, index, slot, command);
    return `${replicaLabel} responds with the result of slot ${String(slot)}: ${describeLogCommand(command, operations)}`;
  }
  const slot = slotOf(tracker, entry.replica, name);
  if (slot === null) return `${replicaLabel} responds before it has decided the request`;
  const last = lastRequestInSession(tracker, entry.replica, slot);
  const before = `${replicaLabel} had already executed the request at slot ${String(slot)}`;
  if (last === null) return before;
  return `${before}; the session’s latest request is ${describeLogCommand(last[1], operations)}, at slot ${String(last[0])}`;
}

/**
 * Updates the replica's state with a step. Returns explanations for the step's suspicious
 * responses, keyed by request name.
 */
export function explainResponses(
  responders: Responders,
  tracker: PaxosTracker,
  entry: ReplicaEntry,
  operations: ReadonlyMap<string, RunOperation>,
  facts: Facts,
): ReadonlyMap<string, string> {
  const responder = responderOf(responders, entry.replica);
  recordInput(responder, entry);
  const explanations = new Map<string, string>();
  entry.effects.forEach((effect, index) => {
    if (effect.kind === 'reply' && effect.message.kind === 'reply') {
      const text = explainReply(
        responder,
        tracker,
        entry,
        index,
        effect.message,
        operations,
        facts,
      );
      const { client, request } = effect.message;
      if (text !== null) explanations.set(requestName(client, request), text);
    }
    recordEffect(responder, entry, effect);
  });
  return explanations;
}

function explainReply(
  responder: Responder,
  tracker: PaxosTracker,
  entry: ReplicaEntry,
  index: number,
  { client, request }: Reply,
  operations: ReadonlyMap<string, RunOperation>,
  facts: Facts,
): string | null {
  const name = requestName(client, request);
  const kind = operations.get(name)?.input.kind;
  if (kind === undefined) return null;
  const isRead = kind === 'get' && executedAfter(tracker, entry, index) === null;
  if (isRead) return explainRead(tracker, responder, entry, name);
  return explainWrite(tracker, entry, index, name, operations, facts);
}
