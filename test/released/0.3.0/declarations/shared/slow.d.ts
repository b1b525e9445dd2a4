import { Value } from 'fast-check';
type VersionSpecific = any;
interface Arbitrary<T> {
  readonly generate: (random: VersionSpecific, biasFactor: number | undefined) => Value<T>;
  readonly canShrinkWithoutContext: (value: unknown) => value is T;
  // These stay methods, or no `Arbitrary<string>` would be an `Arbitrary<unknown>`.
  shrink(value: T, context: unknown): VersionSpecific;
  filter<U extends T>(refinement: (value: T) => value is U): Arbitrary<U>;
  filter(predicate: (value: T) => boolean): Arbitrary<T>;
  map<U>(mapper: (value: T) => U, unmapper?: (mapped: unknown) => T): Arbitrary<U>;
  chain<U>(chainer: (value: T) => Arbitrary<U>): Arbitrary<U>;
}
type TurnKind = 'call' | 'question' | 'answer' | 'push' | 'timer';
declare const REQUEST_FAULTS: readonly ['refused', 'lost', 'twice'];
type RequestFault = (typeof REQUEST_FAULTS)[number];
interface PendingEvent {
  readonly name: string;
  readonly label: string;
  readonly nth: number;
  readonly kind: TurnKind;
  readonly owner: string;
  readonly of: string;
  readonly sinceMs: number;
  readonly since: number;
  readonly dueMs: number | null;
  readonly mishaps: readonly RequestFault[];
  readonly tell: () => string;
  readonly fire: (fault: RequestFault | null) => void;
}
interface Choice {
  readonly turn: PendingEvent;
  readonly lateMs?: number;
  readonly mishap?: RequestFault | null;
}
interface InterleavedEvent {
  readonly turn: PendingEvent;
  readonly ticks: number;
}
interface Step {
  readonly name: string;
  readonly ticks: number | null;
  readonly lateMs: number;
  readonly mishap: RequestFault | null;
}
interface Schedule {
  readonly next: (ready: readonly PendingEvent[], nowMs: number) => Choice;
  readonly isFair?: boolean;
  readonly overlapsRequests?: boolean;
  readonly joins: (
    candidates: readonly PendingEvent[],
    before: PendingEvent,
  ) => InterleavedEvent | null;
}
interface SlowOptions {
  readonly name?: string;
  readonly inOrder?: boolean;
  readonly fails?: boolean | readonly RequestFault[];
  readonly real?: boolean;
  readonly timeoutMs?: number;
}
type Slow = <T extends object>(target: T, options?: string | SlowOptions) => T;
export type {
  Arbitrary,
  Choice,
  InterleavedEvent,
  PendingEvent,
  RequestFault,
  Schedule,
  Slow,
  SlowOptions,
  Step,
  TurnKind,
};
