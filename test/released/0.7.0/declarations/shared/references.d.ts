import { Value, Arbitrary as Arbitrary$1 } from 'fast-check';
type TurnKind = 'call' | 'question' | 'answer' | 'push' | 'timer';
declare const REQUEST_FAULTS: readonly ['refused', 'lost', 'twice'];
type RequestFault = (typeof REQUEST_FAULTS)[number];
interface Access {
  readonly reads: readonly string[];
  readonly writes: readonly string[];
  readonly inserts?: readonly string[];
  readonly ends?: boolean;
  readonly store?: string;
}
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
  readonly access?: Access | undefined;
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
declare class ExecutedStep implements Step {
  readonly turn: PendingEvent;
  readonly ticks: number | null;
  readonly lateMs: number;
  readonly mishap: RequestFault | null;
  readonly atMs: number;
  constructor(
    turn: PendingEvent,
    ticks: number | null,
    lateMs: number,
    mishap: RequestFault | null,
    atMs: number,
  );
  get name(): string;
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
type VersionSpecific = any;
interface Arbitrary<T> {
  generate(random: VersionSpecific, biasFactor: number | undefined): Value<T>;
  canShrinkWithoutContext(value: unknown): value is T;
  shrink(value: T, context: unknown): VersionSpecific;
  filter<U extends T>(refinement: (value: T) => value is U): Arbitrary<U>;
  filter(predicate: (value: T) => boolean): Arbitrary<T>;
  map<U>(mapper: (value: T) => U, unmapper?: (mapped: unknown) => T): Arbitrary<U>;
  chain<U>(chainer: (value: T) => Arbitrary<U>): Arbitrary<U>;
}
type ResultArbitrary<M, P> = Arbitrary$1<VersionSpecific> & {
  readonly source?: readonly [method: M, path: P];
};
declare function resultOf<const M extends string, const P extends string = ''>(
  method: M,
  path?: P,
): ResultArbitrary<NoInfer<M>, NoInfer<P>>;
export { ExecutedStep, resultOf };
export type {
  Access,
  Arbitrary,
  Choice,
  InterleavedEvent,
  PendingEvent,
  RequestFault,
  ResultArbitrary,
  Schedule,
  Slow,
  SlowOptions,
  TurnKind,
};
