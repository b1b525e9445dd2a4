import { Arbitrary } from 'fast-check';
import { UNKNOWN, Model } from './porcupine-ts.js';
import { Step, Turn, Mishap, TurnKind, Schedule, Slow } from './shared/slow.js';
export { Choice, Joined, SlowOptions } from './shared/slow.js';
import { Operation } from './porcupine-ts.js';
interface Plan {
  readonly kind: TurnKind;
  readonly label: string;
  readonly of?: string;
  readonly dueMs?: number;
  readonly mishaps?: Turn['mishaps'];
  readonly tell: () => string;
  fire: Turn['fire'];
}
declare class Taken implements Step {
  readonly turn: Turn;
  readonly ticks: number | null;
  readonly lateMs: number;
  readonly mishap: Mishap | null;
  readonly atMs: number;
  constructor(
    turn: Turn,
    ticks: number | null,
    lateMs: number,
    mishap: Mishap | null,
    atMs: number,
  );
  get name(): string;
}
declare class World {
  nowMs: number;
  readonly trace: Taken[];
  looked: boolean;
  drew: boolean;
  waited: boolean;
  learned: boolean;
  isReal: boolean;
  readonly loose: unknown[];
  readonly direct: boolean;
  readonly seed: number;
  constructor(options?: { readonly direct?: boolean; readonly seed?: number });
  inside<T>(owner: string, run: () => T): T;
  get owner(): string;
  get pending(): readonly Turn[];
  add(plan: Plan): Turn;
  nthOf(turn: Turn): number;
  remove(turn: Turn): boolean;
  outside(run: () => unknown): unknown;
  pause(ms: number): Promise<void>;
  look(): number;
  draw(): number;
  run(schedule: Schedule, isOver: () => boolean, stepsMax: number): Promise<boolean>;
  ready(): readonly Turn[];
}
type Method = (...args: never[]) => unknown;
type MethodsOf<C> = {
  [K in keyof C & string]: C[K] extends Method ? K : never;
}[keyof C & string];
type ArgumentsOf<F> = F extends (...args: infer A) => unknown ? A : never;
type AnswerOf<F> = F extends (...args: never[]) => infer R ? Awaited<R> : never;
type ArbitrariesOf<A extends readonly unknown[]> = {
  readonly [I in keyof A]: Arbitrary<A[I]>;
};
type Calls<C> = {
  readonly [K in MethodsOf<C>]?: ArbitrariesOf<ArgumentsOf<C[K]>>;
};
type Like<C> = {
  readonly [K in MethodsOf<C>]?: (
    ...args: ArgumentsOf<C[K]>
  ) => AnswerOf<C[K]> | Promise<AnswerOf<C[K]>>;
};
type CallOf<C> = {
  [K in MethodsOf<C>]: readonly [method: K, ...args: ArgumentsOf<C[K]>];
}[MethodsOf<C>];
type AnswersOf<C> = {
  [K in MethodsOf<C>]: AnswerOf<C[K]>;
}[MethodsOf<C>];
interface ModelOf<I, A> {
  readonly name: string;
  readonly init: () => unknown;
  readonly step: (state: never, input: I, output: A | typeof UNKNOWN) => unknown;
}
interface When {
  readonly atMs: number;
  readonly answeredMs: number | null;
}
interface Race<C extends object, I = unknown> {
  readonly object: (slow: Slow) => C | Promise<C>;
  readonly calls: Calls<NoInfer<C>>;
  readonly like?: () => Like<NoInfer<C>>;
  readonly model?: ModelOf<I, Exclude<AnswersOf<NoInfer<C>>, void>>;
  readonly input?: (call: CallOf<NoInfer<C>>, when: When) => I;
  readonly mayRefuse?: (answer: unknown) => boolean;
  readonly then?: Calls<NoInfer<C>>;
  readonly inMemory?: boolean;
  readonly clients?: number;
  readonly runs?: number;
  readonly seed?: number;
  readonly again?: string;
  readonly every?: boolean | readonly (readonly CallOf<NoInfer<C>>[])[];
  readonly lateMs?: number;
  readonly name?: string;
  readonly keep?: string | false;
}
interface Raced {
  readonly runs: number;
  readonly complete: boolean;
}
declare function race<C extends object, const I>(test: Race<C, I>): Promise<Raced>;
interface Thrown {
  readonly throws: string;
}
type Operations<I> = readonly Operation<I, unknown>[];
declare function mayWait<S, I>(
  model: Model<S, I, unknown>,
  operations: Operations<I>,
  id: number,
): boolean;
declare class RaceError extends Error {
  readonly name = 'RaceError';
  readonly again: string | null;
  constructor(message: string, again: string | null);
}
interface Opening<T> {
  readonly open: (slow: Slow) => T | Promise<T>;
  readonly seed?: number;
}
declare function inVirtualTime<T, R>(
  { open, seed }: Opening<T>,
  run: (object: T, world: World) => Promise<R>,
): Promise<R>;
interface RealWork {
  readonly type: string;
  readonly place: string;
}
declare function realWorkOf(run: () => Promise<unknown>): Promise<readonly RealWork[]>;
export { Mishap, RaceError, Schedule, Slow, Turn, World, inVirtualTime, mayWait, race, realWorkOf };
export type { CallOf, Calls, Like, Opening, Race, Raced, RealWork, Thrown, When };
