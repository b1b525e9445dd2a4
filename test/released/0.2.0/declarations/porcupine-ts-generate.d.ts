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
type Spoil<I, O> = (operations: Operations<I, O>) => Operations<I, O> | undefined;
type Draw = (below: number) => number;
interface Performed<I, O> {
  readonly input: I;
  readonly output: O;
}
type Machine<I, O> = (draw: Draw) => Performed<I, O>;
interface HistoryClass<N extends keyof Models, I, O> {
  readonly model: N;
  readonly machine: () => Machine<I, O>;
  readonly spoil: Spoil<I, O> | null;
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
type Row<K extends ClassName> = (typeof classes)[K];
type Asked<K extends ClassName> =
  Row<K> extends HistoryClass<infer _N, infer I, infer _O> ? I : never;
type Told<K extends ClassName> =
  Row<K> extends HistoryClass<infer _N, infer _I, infer O> ? O : never;
interface Generated<K extends ClassName> {
  readonly model: Row<K>['model'];
  readonly operations: readonly Operation<Asked<K>, Told<K>>[];
}
declare function generate<K extends ClassName>(kind: K, options: GenerateOptions): Generated<K>;
export { classes, generate };
export type { ClassName, GenerateOptions, Generated };
