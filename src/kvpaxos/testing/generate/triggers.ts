// Generates triggers. A trigger is a protocol event, such as an election, that a fault or operation
// waits for because bugs are more likely at that point.

import type { Trigger } from '../../../lab/faults/fault.ts';
import type { FaultDraft, OperationDraft } from '../../../lab/generate/draft.ts';

type TriggerFactory = (nth: number, filter: { readonly replica?: number }) => Trigger;

const onElection: TriggerFactory = (nth, filter) => ({ event: 'leads', nth, ...filter });
const onResponse: TriggerFactory = (nth) => ({ event: 'answers', nth });
const onSend = (message: string): TriggerFactory => {
  return (nth, filter) => ({ event: 'sends', message, nth, ...filter });
};
const onSync = (record: string): TriggerFactory => {
  return (nth, filter) => ({ event: 'syncs', record, nth, ...filter });
};

/** The triggers to choose from. A trigger that is listed several times is chosen more often. */
const TRIGGER_FACTORIES: readonly TriggerFactory[] = [
  ...[onElection, onElection, onElection, onElection, onResponse, onResponse, onResponse],
  ...[onSend('prepare'), onSend('promise'), onSend('accept'), onSend('accept'), onSend('accepted')],
  ...[onSend('decided'), onSend('reply'), onSend('heard'), onSend('transfer')],
  ...[onSync('promise'), onSync('promise'), onSync('acceptance'), onSync('acceptance')],
];

/** Elections are rare, so a trigger waits for at most the third one. */
const ELECTIONS_MAX = 3;

/**
 * Generates a fault's trigger. Half of all triggers count the events of one replica, and half count
 * the events of all replicas.
 */
export function generateFaultTrigger(
  { moment, nth, target }: FaultDraft,
  replicas: number,
): Trigger {
  const createTrigger = TRIGGER_FACTORIES[moment % TRIGGER_FACTORIES.length] ?? onElection;
  const filter = target % 2 === 0 ? {} : { replica: (target >> 1) % replicas };
  return createTrigger(1 + (createTrigger === onElection ? nth % ELECTIONS_MAX : nth), filter);
}

const WAITING_PERCENT = 20;
/**
 * The percentage of a read-only client's operations that wait for an event, such as another
 * operation's response. It is higher than for other clients, because a read just after a write is
 * the most likely to be stale.
 */
const READER_WAITING_PERCENT = 60;

/**
 * Generates an operation's trigger, or returns null for none. The operation waits either for a new
 * leader or for a recent operation's response, so that it starts just as another ends.
 * `operationIndex` is its index in the scenario.
 */
export function generateOperationTrigger(
  { moment }: OperationDraft,
  operationIndex: number,
  isReader: boolean,
): Trigger | null {
  const percent = isReader ? READER_WAITING_PERCENT : WAITING_PERCENT;
  if (moment >= percent || operationIndex === 0) return null;
  if (moment % 4 === 3) return { event: 'leads', nth: 2 };
  return { event: 'answers', nth: Math.max(1, operationIndex - (moment % 5)) };
}
