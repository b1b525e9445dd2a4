import { Operation } from './porcupine-ts.js';
import { KvInput, KvOutput } from './porcupine-ts.js';
import {
  RegisterInput,
  RegisterValue,
  CasRegisterInput,
  QueueInput,
  QueueOutput,
  StackInput,
  StackOutput,
  PqueueInput,
  PqueueOutput,
  SetInput,
  SetAllInput,
  SetAllOutput,
  CounterInput,
  CounterOutput,
} from './porcupine-ts.js';
import { Models } from './porcupine-ts.js';
type Operations<I, O> = readonly Operation<I, O>[];
type ViolationInjector<I, O> = (operations: Operations<I, O>) => Operations<I, O> | undefined;
type RandomInt = (bound: number) => number;
interface WorkloadStep<I, O> {
  readonly input: I;
  readonly output: O;
}
type Workload<I, O> = (randomInt: RandomInt) => WorkloadStep<I, O>;
interface HistoryClass<N extends keyof Models, I, O> {
  readonly model: N;
  readonly machine: () => Workload<I, O>;
  readonly spoil: ViolationInjector<I, O> | null;
}
declare const classes: {
  readonly 'register-unique': HistoryClass<'register', RegisterInput, RegisterValue>;
  readonly 'register-few': HistoryClass<'register', RegisterInput, RegisterValue>;
  readonly 'cas-unique': HistoryClass<'cas-register', CasRegisterInput, RegisterValue>;
  readonly 'cas-few': HistoryClass<'cas-register', CasRegisterInput, RegisterValue>;
  readonly 'kv-hot': HistoryClass<'kv', KvInput, KvOutput>;
  readonly 'kv-100-keys': HistoryClass<'kv', KvInput, KvOutput>;
  readonly queue: HistoryClass<'queue', QueueInput, QueueOutput>;
  readonly stack: HistoryClass<'stack', StackInput, StackOutput>;
  readonly pqueue: HistoryClass<'pqueue', PqueueInput, PqueueOutput>;
  readonly 'queue-few': HistoryClass<'queue', QueueInput, QueueOutput>;
  readonly 'stack-few': HistoryClass<'stack', StackInput, StackOutput>;
  readonly 'pqueue-few': HistoryClass<'pqueue', PqueueInput, PqueueOutput>;
  readonly 'kv-few': HistoryClass<'kv', KvInput, KvOutput>;
  readonly set: HistoryClass<'set', SetInput, boolean>;
  readonly 'set-once': HistoryClass<'set', SetInput, boolean>;
  readonly setall: HistoryClass<'setall', SetAllInput, SetAllOutput>;
  readonly counter: HistoryClass<'counter', CounterInput, CounterOutput>;
};
type ClassName = keyof typeof classes;
interface GenerateOptions {
  readonly operations: number;
  readonly clients?: number;
  readonly seed?: number;
  readonly verdict?: 'linearizable' | 'violation';
  readonly unknownPercent?: number;
}
type ClassOf<K extends ClassName> = (typeof classes)[K];
type InputOf<K extends ClassName> =
  ClassOf<K> extends HistoryClass<infer _N, infer I, infer _O> ? I : never;
type OutputOf<K extends ClassName> =
  ClassOf<K> extends HistoryClass<infer _N, infer _I, infer O> ? O : never;
interface GeneratedHistory<K extends ClassName> {
  readonly model: ClassOf<K>['model'];
  readonly operations: readonly Operation<InputOf<K>, OutputOf<K>>[];
}
declare function generate<K extends ClassName>(
  kind: K,
  options: GenerateOptions,
): GeneratedHistory<K>;
export { classes, generate };
export type { ClassName, GenerateOptions, GeneratedHistory as Generated, GeneratedHistory };
