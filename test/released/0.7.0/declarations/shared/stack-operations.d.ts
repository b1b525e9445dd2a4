import { Model } from './model.js';
import { Scalar } from './scalar.js';
type CounterInput =
  | {
      readonly kind: 'add';
      readonly amount: number;
    }
  | {
      readonly kind: 'read';
    };
type CounterOutput = number | null;
type CounterModel = Model<number, CounterInput, CounterOutput>;
declare const counter: CounterModel;
type SetAllInput =
  | {
      readonly kind: 'add';
      readonly element: Scalar;
    }
  | {
      readonly kind: 'read';
    };
type SetAllOutput = readonly Scalar[] | null;
type BankInput =
  | {
      readonly kind: 'transfer';
      readonly from: string | null;
      readonly to: string | null;
      readonly amount: number;
    }
  | {
      readonly kind: 'balance';
      readonly account: string;
    }
  | {
      readonly kind: 'read';
    };
type Balances = Readonly<Record<string, number>>;
type BankOutput = boolean | number | Balances | null;
type RegisterValue = string | number | boolean | null;
type RegisterInput =
  | {
      readonly kind: 'read';
    }
  | {
      readonly kind: 'write';
      readonly value: RegisterValue;
    };
type RegisterOutput = RegisterValue;
type CasRegisterInput =
  | RegisterInput
  | {
      readonly kind: 'cas';
      readonly from: RegisterValue;
      readonly to: RegisterValue;
    };
type CasRegisterOutput = RegisterValue;
type SwapRegisterInput =
  | {
      readonly kind: 'read';
    }
  | {
      readonly kind: 'swap';
      readonly value: RegisterValue;
    };
interface MutexInput {
  readonly kind: 'acquire' | 'release';
  readonly owner: Scalar | null;
}
type MutexOutput = boolean | null;
type MutexState = Scalar | null | typeof FREE;
declare const FREE: Extract<import('porcupine-ts').MutexState, symbol>;
type MutexModel = Model<MutexState, MutexInput, MutexOutput>;
declare const mutex: MutexModel;
interface JobInput {
  readonly kind: 'claim' | 'finish';
  readonly job: Scalar;
  readonly worker: Scalar;
}
declare const READY: Extract<import('porcupine-ts').JobState, symbol>;
declare const DONE: Extract<import('porcupine-ts').JobState, symbol>;
type JobState = Scalar | typeof READY | typeof DONE;
type JobModel = Model<JobState, JobInput, MutexOutput>;
declare const job: JobModel;
interface RequestTimes {
  readonly askedMs: number;
  readonly answeredMs: number | null;
}
type LeaseInput =
  | (RequestTimes & {
      readonly kind: 'acquire' | 'renew';
      readonly owner: Scalar;
      readonly forMs: number;
    })
  | (RequestTimes & {
      readonly kind: 'release';
      readonly owner: Scalar;
    });
interface LeaseState {
  readonly nowMs: number;
  readonly lease: Lease | null;
}
interface Lease {
  readonly owner: Scalar;
  readonly forMs: number;
  readonly fromMs: number;
  readonly toMs: number;
}
type LeaseModel = Model<LeaseState, LeaseInput, MutexOutput>;
declare const lease: LeaseModel;
type Registers = Readonly<Record<string, Scalar | null>>;
type TransactionStep =
  | {
      readonly kind: 'read';
      readonly key: string;
    }
  | {
      readonly kind: 'write';
      readonly key: string;
      readonly value: Scalar | null;
    };
type MultiRegisterInput =
  | {
      readonly kind: 'read';
      readonly keys: readonly string[];
    }
  | {
      readonly kind: 'write';
      readonly values: Registers;
      readonly keys?: readonly string[];
      readonly steps?: readonly TransactionStep[];
    };
type MultiRegisterOutput = Registers | null;
declare function transaction(steps: readonly TransactionStep[]): MultiRegisterInput & {
  readonly kind: 'write';
};
type PqueueInput =
  | {
      readonly kind: 'insert';
      readonly value: number;
    }
  | {
      readonly kind: 'poll';
    }
  | {
      readonly kind: 'peek';
    };
type PqueueOutput = number | null;
type QueueInput =
  | {
      readonly kind: 'enq';
      readonly value: Scalar;
    }
  | {
      readonly kind: 'deq';
    };
type QueueOutput = Scalar | null;
interface ReentrantMutexInput {
  readonly kind: 'acquire' | 'release';
  readonly owner: Scalar;
}
type ReentrantMutexState = {
  readonly owner: Scalar;
  readonly times: number;
} | null;
type ReentrantMutexModel = Model<ReentrantMutexState, ReentrantMutexInput, MutexOutput>;
declare const reentrantMutex: ReentrantMutexModel;
interface SemaphoreInput {
  readonly kind: 'acquire' | 'release';
  readonly permits?: number;
}
type SemaphoreModel = Model<number, SemaphoreInput, MutexOutput>;
declare function semaphore({ permits: capacity }: { readonly permits: number }): SemaphoreModel;
interface SetInput {
  readonly kind: 'add' | 'remove' | 'contains';
  readonly element: Scalar;
}
type SetOutput = boolean;
type StackInput =
  | {
      readonly kind: 'push';
      readonly value: Scalar;
    }
  | {
      readonly kind: 'pop';
    };
type StackOutput = Scalar | null;
export { counter, job, lease, mutex, reentrantMutex, semaphore, transaction };
export type {
  Balances,
  BankInput,
  BankOutput,
  CasRegisterInput,
  CasRegisterOutput,
  CounterInput,
  CounterModel,
  CounterOutput,
  JobInput,
  JobModel,
  JobState,
  LeaseInput,
  LeaseModel,
  LeaseState,
  MultiRegisterInput,
  MultiRegisterOutput,
  MutexInput,
  MutexModel,
  MutexOutput,
  MutexState,
  PqueueInput,
  PqueueOutput,
  QueueInput,
  QueueOutput,
  ReentrantMutexInput,
  ReentrantMutexModel,
  ReentrantMutexState,
  RegisterInput,
  RegisterOutput,
  RegisterValue,
  Registers,
  SemaphoreInput,
  SemaphoreModel,
  SetAllInput,
  SetAllOutput,
  SetInput,
  SetOutput,
  StackInput,
  StackOutput,
  SwapRegisterInput,
  TransactionStep,
};
