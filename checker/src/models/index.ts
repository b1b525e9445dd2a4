/** The registry of built-in models. */

import { bank } from './bank.ts';
import type { BankModel } from './bank.ts';
import { casRegisterModel } from './cas-register.ts';
import type { CasRegisterModel } from './cas-register.ts';
import { counter } from './counter.ts';
import type { CounterModel } from './counter.ts';
import { job } from './job.ts';
import type { JobModel } from './job.ts';
import { kvModel } from './kv.ts';
import type { KvModel } from './kv.ts';
import { lease } from './lease.ts';
import type { LeaseModel } from './lease.ts';
import { multiRegister } from './multi-register.ts';
import type { MultiRegisterModel } from './multi-register.ts';
import { mutex } from './mutex.ts';
import type { MutexModel } from './mutex.ts';
import { pqueue } from './pqueue.ts';
import type { PqueueModel } from './pqueue.ts';
import { queue } from './queue.ts';
import type { QueueModel } from './queue.ts';
import { reentrantMutex } from './reentrant-mutex.ts';
import type { ReentrantMutexModel } from './reentrant-mutex.ts';
import { registerModel } from './register.ts';
import type { RegisterModel } from './register.ts';
import { semaphore } from './semaphore.ts';
import type { SemaphoreModel } from './semaphore.ts';
import { set } from './set.ts';
import type { SetModel } from './set.ts';
import { setall } from './setall.ts';
import type { SetAllModel } from './setall.ts';
import { stack } from './stack.ts';
import type { StackModel } from './stack.ts';
import { swapRegister } from './swap-register.ts';
import type { SwapRegisterModel } from './swap-register.ts';

/** The names and types of the built-in models. */
export interface Models {
  readonly register: RegisterModel;
  readonly 'cas-register': CasRegisterModel;
  readonly kv: KvModel;
  readonly counter: CounterModel;
  readonly set: SetModel;
  readonly setall: SetAllModel;
  readonly queue: QueueModel;
  readonly stack: StackModel;
  readonly pqueue: PqueueModel;
  readonly mutex: MutexModel;
  readonly 'multi-register': MultiRegisterModel;
  /** A bank in which every account starts at 0. */
  readonly bank: BankModel;
  readonly 'reentrant-mutex': ReentrantMutexModel;
  /** A semaphore with one permit. */
  readonly semaphore: SemaphoreModel;
  readonly 'swap-register': SwapRegisterModel;
  readonly job: JobModel;
  readonly lease: LeaseModel;
}

/** The built-in models with their default settings, by name. */
export const models: Models = {
  register: registerModel,
  'cas-register': casRegisterModel,
  kv: kvModel,
  counter,
  set,
  setall,
  queue,
  stack,
  pqueue,
  mutex,
  'multi-register': multiRegister(),
  bank: bank(),
  'reentrant-mutex': reentrantMutex,
  semaphore: semaphore({ permits: 1 }),
  'swap-register': swapRegister({ initial: null }),
  job,
  lease,
};
