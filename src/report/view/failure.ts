// What the picture of a failure shows at first: the operations in conflict, the few messages that are
// about them, and where it went wrong. Everything else of the run waits until the reader asks for it.
// Called by build.ts; failure-view.ts makes a run of it to draw.

import type { TraceEntry } from '../../lab/run/outcome.ts';
import type { WrongAnswer } from '../../systems/kvpaxos/story/story.ts';
import { arrowWords } from '../../systems/kvpaxos/panels/messages.ts';
import { operationsOfFailure } from './failure-view.ts';
import type { FailureView, MessageView, OperationView, RunView } from './run-view.ts';
import type { Subject } from './subject.ts';
import { isAbout, subjectOf } from './subject.ts';

/** More arrows than this at once leave no room for what they say. */
const MESSAGES_MAX = 22;

/** Who leads, who can be reached, and how clients begin their sessions. */
const CHATTER = new Set([
  ...['heartbeat', 'heard', 'canvass', 'support', 'catch-up', 'snapshot-next'],
  ...['register', 'registered', 'redirect', 'busy', 'read-index', 'read-at'],
]);

/** Answers to what another arrow says already. */
const ECHOES = new Set(['accepted', 'promise']);

const arrives = ({ legs }: MessageView): boolean =>
  legs.some(({ fate }) => fate === 'delivered' || fate === 'under-way');

type Given = Pick<RunView, 'operations' | 'messages' | 'events' | 'endMs'>;

/** The ballot in which something was proposed for these slots last, up to the failure. */
function lastBallot(view: Given, slots: Subject['slots']): string | undefined {
  const untilMs = endOf(view);
  const proposal = view.messages.findLast((message) => {
    const isProposal = message.kind === 'accept' && message.sentMs <= untilMs;
    return isProposal && isAbout({ requests: new Set(), slots }, message);
  });
  return proposal?.about.match(/^\d+\.\d+/)?.[0];
}

/** How much a message has to do with what went wrong; 0: nothing. */
function weigh(view: Given): (message: MessageView) => number {
  const subject = subjectOf(view);
  const requests = new Set(operationsOfFailure(view).map(({ request }) => request));
  const broken = view.events.filter(({ kind }) => kind === 'broken');
  const ballots = broken.flatMap(({ sentence }) => sentence.match(/\b\d+\.\d+\b/g) ?? []);
  const lanes = new Set(broken.map(({ lane }) => lane));
  const last = lastBallot(view, subject.slots);
  return (message) => {
    const { kind, because, about, from, to, repeats } = message;
    if (because === 'override') return 5;
    if (repeats && !arrives(message)) return 0;
    if (CHATTER.has(kind)) return 0;
    const isOfBroken = lanes.has(from) || lanes.has(to);
    if (isOfBroken && ballots.some((ballot) => about.startsWith(ballot))) return 3;
    // A promise that leaves the slot out is about it, too.
    if (kind === 'promise' && about === last) return 3;
    if (!isAbout({ ...subject, requests }, message))
      return isOfBroken && subject.requests.size === 0 ? 1 : 0;
    if (!from.startsWith('r') || !to.startsWith('r')) return 4;
    return ECHOES.has(kind) ? 2 : 3;
  };
}

/** When the last thing happened that has to do with the failure. */
function endOf({ operations, events, endMs }: Given): number {
  const ends = operations
    .filter(({ inConflict }) => inConflict)
    .map(({ returnMs, endedMs }) => returnMs ?? endedMs ?? endMs);
  const broken = events.filter(({ kind }) => kind === 'broken').map(({ atMs }) => atMs);
  return Math.max(0, ...ends, ...broken);
}

/** The messages with the most to do with it; of equals those nearest to the end. */
function telling(view: Given, untilMs: number): MessageView[] {
  const weightOf = weigh(view);
  const weighed = view.messages
    .filter(({ sentMs }) => sentMs < untilMs)
    .map((message) => ({ message, weight: weightOf(message) }));
  const least = weighed.some(({ weight }) => weight > 1) ? 2 : 1;
  return weighed
    .filter(({ weight }) => weight >= least)
    .sort((left, right) => right.weight - left.weight || right.message.id - left.message.id)
    .slice(0, MESSAGES_MAX)
    .map(({ message }) => message)
    .sort((left, right) => left.id - right.id);
}

/** The message with which the wrong answer came to its client. */
function fatalOf(
  messages: readonly MessageView[],
  wrong: OperationView | undefined,
): number | null {
  const answers = messages.filter(({ kind, regards, legs }) => {
    const isOfIt = kind === 'reply' && wrong !== undefined && regards.includes(wrong.request);
    return isOfIt && legs.some(({ fate }) => fate === 'delivered');
  });
  const atMs = wrong?.returnMs ?? null;
  const last = answers.findLast(
    ({ legs }) => atMs === null || legs.some((leg) => leg.atMs <= atMs),
  );
  return last?.id ?? null;
}

/** Null of a run in which nothing went wrong, or nothing in particular. */
export function failureOf(
  view: Given,
  trace: readonly TraceEntry[] | null,
  wrong: WrongAnswer | null,
): FailureView | null {
  const isBroken = view.events.some(({ kind }) => kind === 'broken');
  if (!isBroken && !view.operations.some(({ inConflict }) => inConflict)) return null;
  const endMs = endOf(view);
  const found = telling(view, endMs);
  const fatal = fatalOf(found, view.operations[wrong?.operation ?? -1]);
  const requests = new Set(operationsOfFailure(view).map(({ request }) => request));
  const about = { requests, slots: subjectOf(view).slots };
  const words = arrowWords(trace ?? [], new Set(found.map(({ id }) => id)), about);
  const messages = found.map((message) => {
    const says = words.get(message.id) ?? message.kind;
    return message.id === fatal ? { ...message, says, isFatal: true } : { ...message, says };
  });
  return { endMs, messages, wrong: wrong?.operation ?? null };
}
