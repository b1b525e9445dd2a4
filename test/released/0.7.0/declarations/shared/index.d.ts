import { Model } from './model.js';
import {
  SetAllInput,
  SetAllOutput,
  BankInput,
  BankOutput,
  Balances,
  RegisterValue,
  CasRegisterInput,
  CasRegisterOutput,
  Registers,
  MultiRegisterInput,
  MultiRegisterOutput,
  PqueueInput,
  PqueueOutput,
  QueueInput,
  QueueOutput,
  RegisterInput,
  RegisterOutput,
  SetInput,
  SetOutput,
  StackInput,
  StackOutput,
  SwapRegisterInput,
  CounterModel,
  MutexModel,
  ReentrantMutexModel,
  SemaphoreModel,
  JobModel,
  LeaseModel,
} from './stack-operations.js';
import { KvState, KvInput, KvOutput } from './kv-operations.js';
import { Scalar } from './scalar.js';
type KvModel = Model<KvState, KvInput, KvOutput>;
declare function kv(options: { readonly initial: string | null }): KvModel;
declare const kvModel: KvModel;
interface SetAllState {
  readonly shared: SharedList;
  readonly size: number;
  readonly hash: number;
}
interface SharedList {
  readonly list: Scalar[];
  readonly places: Map<Scalar, number>;
  readonly met: number[];
  questions: number;
}
type SetAllModel = Model<SetAllState, SetAllInput, SetAllOutput>;
declare const setall: SetAllModel;
type BankState = ReadonlyMap<string, number>;
type BankModel = Model<BankState, BankInput, BankOutput>;
declare function bank(options?: { readonly initial?: Balances }): BankModel;
type CasRegisterModel = Model<RegisterValue, CasRegisterInput, CasRegisterOutput>;
declare function casRegister(options: { readonly initial: RegisterValue }): CasRegisterModel;
declare const casRegisterModel: CasRegisterModel;
type MultiRegisterModel = Model<Registers, MultiRegisterInput, MultiRegisterOutput>;
declare function multiRegister(options?: { readonly initial?: Registers }): MultiRegisterModel;
interface Heap {
  readonly value: number;
  readonly left: Heap | null;
  readonly right: Heap | null;
  readonly rank: number;
  readonly size: number;
  readonly hash: number;
}
type PqueueState = Heap | null;
type PqueueModel = Model<PqueueState, PqueueInput, PqueueOutput>;
declare const pqueue: PqueueModel;
interface QueueState {
  readonly list: Scalar[];
  readonly from: number;
  readonly to: number;
  readonly hash: number;
  readonly power: number;
}
type QueueModel = Model<QueueState, QueueInput, QueueOutput>;
declare const queue: QueueModel;
type RegisterModel = Model<RegisterValue, RegisterInput, RegisterOutput>;
declare function register(options: { readonly initial: RegisterValue }): RegisterModel;
declare const registerModel: RegisterModel;
type SetModel = Model<boolean, SetInput, SetOutput>;
declare const set: SetModel;
interface StackTop {
  readonly value: Scalar;
  readonly below: StackState;
  readonly depth: number;
  readonly hash: number;
}
type StackState = StackTop | null;
type StackModel = Model<StackState, StackInput, StackOutput>;
declare const stack: StackModel;
type SwapRegisterModel = Model<RegisterValue, SwapRegisterInput, RegisterValue>;
declare function swapRegister(options: { readonly initial: RegisterValue }): SwapRegisterModel;
interface Models {
  readonly register: RegisterModel;
  readonly 'cas-register': CasRegisterModel;
  readonly cas: CasRegisterModel;
  readonly kv: KvModel;
  readonly counter: CounterModel;
  readonly set: SetModel;
  readonly setall: SetAllModel;
  readonly queue: QueueModel;
  readonly stack: StackModel;
  readonly pqueue: PqueueModel;
  readonly mutex: MutexModel;
  readonly 'multi-register': MultiRegisterModel;
  readonly bank: BankModel;
  readonly 'reentrant-mutex': ReentrantMutexModel;
  readonly semaphore: SemaphoreModel;
  readonly 'swap-register': SwapRegisterModel;
  readonly job: JobModel;
  readonly lease: LeaseModel;
}
declare const models: Models;
export {
  bank,
  casRegister,
  casRegisterModel,
  kv,
  kvModel,
  models,
  multiRegister,
  pqueue,
  queue,
  register,
  registerModel,
  set,
  setall,
  stack,
  swapRegister,
};
export type {
  BankModel,
  BankState,
  CasRegisterModel,
  KvModel,
  Models,
  MultiRegisterModel,
  PqueueModel,
  QueueModel,
  QueueState,
  RegisterModel,
  SetAllModel,
  SetAllState,
  SetModel,
  StackModel,
  SwapRegisterModel,
};
