// Selects the messages and the time range that explain a safety violation. The timeline hides the
// rest of the run until the reader expands it.

import type { TraceEntry } from '../../../lab/run/outcome.ts';
import type { IncorrectResponse } from '../../../lab/narrative/narrative.ts';
import { buildArrowLabels } from '../panels/messages.ts';
import { failureEndMs, operationsOfFailure } from '../../../report/view/failure-view.ts';
import type {
  FailureView,
  MessageView,
  OperationView,
  RunView,
} from '../../../report/view/run-view.ts';
import type { FailureSubject } from '../../../report/view/failure-subject.ts';
import { involvesSubject, failureSubjectOf } from '../../../report/view/failure-subject.ts';

/** The maximum number of message arrows. More arrows would leave no space for their labels. */
const MESSAGES_MAX = 22;

/** Routine messages, such as those for leader discovery, failure detection and session setup. */
const ROUTINE_KINDS = new Set([
  ...['heartbeat', 'heard', 'canvass', 'support', 'catch-up', 'snapshot-next'],
  ...['register', 'registered', 'redirect', 'busy', 'read-index', 'read-at'],
]);

/** Acknowledgments, which add little information to the request that they acknowledge. */
const ACK_KINDS = new Set(['accepted', 'promise']);

const arrives = ({ legs }: MessageView): boolean =>
  legs.some(({ fate }) => fate === 'delivered' || fate === 'under-way');

type FailureInput = Pick<RunView, 'operations' | 'messages' | 'events' | 'endMs'>;

/** Returns the ballot of the last proposal for any of these slots before the failure. */
function lastBallot(view: FailureInput, slots: FailureSubject['slots']): string | undefined {
  const untilMs = failureEndMs(view);
  const proposal = view.messages.findLast((message) => {
    const isProposal = message.kind === 'accept' && message.sentMs <= untilMs;
    return isProposal && involvesSubject({ requests: new Set(), slots }, message);
  });
  return proposal?.about.match(/^\d+\.\d+/)?.[0];
}

/** Returns a function that scores a message's relevance to the failure, from 0 (unrelated) to 5. */
function createRelevanceScorer(view: FailureInput): (message: MessageView) => number {
  const subject = failureSubjectOf(view);
  const requests = new Set(operationsOfFailure(view).map(({ request }) => request));
  const violations = view.events.filter(({ kind }) => kind === 'broken');
  const ballots = violations.flatMap((event) => event.subject?.ballots ?? []);
  const lanes = new Set(violations.map(({ lane }) => lane));
  const last = lastBallot(view, subject.slots);
  return (message) => {
    const { kind, because, about, from, to, repeats } = message;
    if (because === 'override') return 5;
    if (repeats && !arrives(message)) return 0;
    if (ROUTINE_KINDS.has(kind)) return 0;
    const involvesViolator = lanes.has(from) || lanes.has(to);
    if (involvesViolator && ballots.some((ballot) => about.startsWith(ballot))) return 3;
    // A promise for the ballot that last proposed the failing slot is relevant, even if the promise
    // does not mention that slot.
    if (kind === 'promise' && about === last) return 3;
    if (!involvesSubject({ ...subject, requests }, message))
      return involvesViolator && subject.requests.size === 0 ? 1 : 0;
    if (!from.startsWith('r') || !to.startsWith('r')) return 4;
    return ACK_KINDS.has(kind) ? 2 : 3;
  };
}

/** Selects the most relevant messages. Ties favor later messages. */
function selectRelevantMessages(view: FailureInput, untilMs: number): MessageView[] {
  const weightOf = createRelevanceScorer(view);
  const candidates = view.messages
    .filter(({ sentMs }) => sentMs < untilMs)
    .map((message) => ({ message, weight: weightOf(message) }));
  const minWeight = candidates.some(({ weight }) => weight > 1) ? 2 : 1;
  return candidates
    .filter(({ weight }) => weight >= minWeight)
    .sort((left, right) => right.weight - left.weight || right.message.id - left.message.id)
    .slice(0, MESSAGES_MAX)
    .map(({ message }) => message)
    .sort((left, right) => left.id - right.id);
}

/** Returns the ID of the message that delivered the incorrect response to the client, or null. */
function findWrongResponseId(
  messages: readonly MessageView[],
  wrong: OperationView | undefined,
): number | null {
  const responses = messages.filter(({ kind, regards, legs }) => {
    const isMatchingReply =
      kind === 'reply' && wrong !== undefined && regards.includes(wrong.request);
    return isMatchingReply && legs.some(({ fate }) => fate === 'delivered');
  });
  const atMs = wrong?.returnMs ?? null;
  const last = responses.findLast(
    ({ legs }) => atMs === null || legs.some((leg) => leg.atMs <= atMs),
  );
  return last?.id ?? null;
}

/**
 * Selects the part of a run that explains its failure. Returns null if there is no violation event
 * and no conflicting operation.
 */
export function buildSafetyFailure(
  view: FailureInput,
  trace: readonly TraceEntry[] | null,
  wrong: IncorrectResponse | null,
): FailureView | null {
  const hasViolation = view.events.some(({ kind }) => kind === 'broken');
  if (!hasViolation && !view.operations.some(({ inConflict }) => inConflict)) return null;
  const endMs = failureEndMs(view);
  const relevantMessages = selectRelevantMessages(view, endMs);
  const wrongResponseId = findWrongResponseId(
    relevantMessages,
    view.operations[wrong?.operation ?? -1],
  );
  const requests = new Set(operationsOfFailure(view).map(({ request }) => request));
  const subject = { requests, slots: failureSubjectOf(view).slots };
  const labels = buildArrowLabels(
    trace ?? [],
    new Set(relevantMessages.map(({ id }) => id)),
    subject,
  );
  const messages = relevantMessages.map((message) => {
    const label = labels.get(message.id) ?? message.kind;
    return message.id === wrongResponseId
      ? { ...message, says: label, isFatal: true }
      : { ...message, says: label };
  });
  return { endMs, messages, wrong: wrong?.operation ?? null };
}
