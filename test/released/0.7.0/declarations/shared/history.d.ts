type EventType = 'invoke' | 'ok' | 'fail' | 'info';
interface HistoryEvent<I, O> {
  readonly process: number;
  readonly type: EventType;
  readonly time: number;
  readonly input?: I;
  readonly output?: O;
  readonly note?: string;
}
type History<I, O> = readonly HistoryEvent<I, O>[];
interface CompletedOperation<I, O> {
  readonly process: number;
  readonly input: I;
  readonly output: O;
  readonly call: number;
  readonly return: number;
}
interface PendingOperation<I> {
  readonly process: number;
  readonly input: I;
  readonly call: number;
  readonly return: null;
}
type Operation<I, O> = CompletedOperation<I, O> | PendingOperation<I>;
type Outcome = 'ok' | 'fail' | 'info' | 'open';
interface PairedOperation<I, O> {
  readonly operation: Operation<I, O> | null;
  readonly process: number;
  readonly input: I;
  readonly invokeIndex: number;
  readonly completeIndex: number | null;
  readonly outcome: Outcome;
}
declare function pairEvents<I, O>(events: History<I, O>): PairedOperation<I, O>[];
declare function operationsOf<I, O>(events: History<I, O>): Operation<I, O>[];
export { operationsOf, pairEvents };
export type {
  CompletedOperation,
  EventType,
  History,
  HistoryEvent,
  Operation,
  Outcome,
  PairedOperation,
  PendingOperation,
};
