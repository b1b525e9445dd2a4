/**
 * Pairs each built-in model with its reference implementation, its input generators and the
 * transformations that preserve its verdicts.
 */

import {
  bank as bankFrom,
  kv,
  models,
  multiRegister as multiRegisterFrom,
  semaphore as semaphoreOf,
  versionedKv,
} from '../../src/index.ts';
import type { Model, MultiRegisterInput } from '../../src/index.ts';
import type { MultiRegisterOutput } from '../../src/models/multi-register.ts';
import {
  casInputs,
  counterInputs,
  kvInputs,
  multiRegisterInputs,
  mutexInputs,
  pqueueInputs,
  queueInputs,
  registerInputs,
  setAllInputs,
  setInputs,
  stackInputs,
  transactionInputs,
} from '../inputs.ts';
import type { InputGenerators } from '../inputs.ts';
import {
  sequentialCas,
  sequentialCounter,
  sequentialKv,
  sequentialMultiRegister,
  sequentialMutex,
  sequentialPqueue,
  sequentialQueue,
  sequentialRegister,
  sequentialSet,
  sequentialSetAll,
  sequentialStack,
  sequentialVersions,
} from '../oracle.ts';
import type { Sequential } from '../oracle.ts';
import {
  BALANCES,
  bankInputs,
  jobInputs,
  PERMITS,
  reentrantInputs,
  semaphoreInputs,
  sequentialBank,
  sequentialJobs,
  sequentialReentrant,
  sequentialSemaphore,
  sequentialSwap,
  swapInputs,
} from '../services.ts';

export interface HasKind {
  readonly kind: string;
}

export interface Subject<S, T, I extends HasKind, O> {
  readonly name: string;
  readonly model: Model<S, I, O>;
  readonly spec: Sequential<T, I, O>;
  readonly inputs: InputGenerators<T, I>;
  /** A one-to-one renaming of values that preserves the model's behavior. */
  readonly rename: (value: string | number) => string | number;
  /** The operation kinds whose outputs the model ignores. */
  readonly ignoredOutputKinds: readonly string[];
  /** Returns an output that this input can never produce, or undefined if there is none. */
  readonly impossibleOutput: (input: I) => O | undefined;
  /** Whether most violations in random histories are classified as a specific anomaly. */
  readonly hasNamedAnomalies: boolean;
}

/**
 * A model under test whose type parameters are hidden, so that different models fit in one list.
 * `visit` passes the fully typed `Subject` to a generic function.
 */
export interface AnySubject {
  readonly name: string;
  visit<R>(visitor: <S, T, I extends HasKind, O>(subject: Subject<S, T, I, O>) => R): R;
}

function defineSubject<S, T, I extends HasKind, O>(
  subject: Pick<Subject<S, T, I, O>, 'name' | 'model' | 'spec' | 'inputs'> &
    Partial<Subject<S, T, I, O>>,
): AnySubject {
  const fullSubject: Subject<S, T, I, O> = {
    rename: (value) => (typeof value === 'number' ? `#${value}` : `v${value}`),
    ignoredOutputKinds: [],
    impossibleOutput: () => undefined,
    hasNamedAnomalies: true,
    ...subject,
  };
  return { name: subject.name, visit: (visitor) => visitor(fullSubject) };
}

const register = defineSubject({
  name: 'register',
  model: models.register,
  spec: sequentialRegister,
  inputs: registerInputs,
  ignoredOutputKinds: ['write'],
  impossibleOutput: ({ kind }) => (kind === 'read' ? 'never' : undefined),
});

const casRegister = defineSubject({
  name: 'cas-register',
  model: models['cas-register'],
  spec: sequentialCas,
  inputs: casInputs,
  ignoredOutputKinds: ['write'],
  impossibleOutput: ({ kind }) => (kind === 'read' ? 'never' : undefined),
});

/** Renames each character separately, so that renaming commutes with appending. */
function renameCharacters(text: string | number): string {
  return Array.from(String(text), (letter) => (letter === ';' ? ';' : `<${letter}>`)).join('');
}

const kvStores = [
  { name: 'kv', model: models.kv, spec: sequentialKv },
  {
    name: 'kv with empty initial values',
    model: kv({ initial: '' }),
    spec: { ...sequentialKv, initial: { x: '', y: '', z: '', '"x': '', '"y': '' } },
  },
].map((store) =>
  defineSubject({
    ...store,
    inputs: kvInputs,
    rename: renameCharacters,
    ignoredOutputKinds: ['put', 'append', 'delete'],
    impossibleOutput: ({ kind }) => (kind === 'get' ? 'never' : undefined),
  }),
);

const versions = defineSubject({
  name: 'kv with versions',
  model: versionedKv({ initial: null }),
  spec: sequentialVersions,
  inputs: {
    few: kvInputs.few,
    unique: (randomInt, serial, store) =>
      kvInputs.unique(randomInt, serial, {
        x: store['x']?.value ?? '',
        y: store['y']?.value ?? '',
      }),
  },
  rename: renameCharacters,
  impossibleOutput: ({ kind }) => (kind === 'get' ? { value: 'never', version: 0 } : undefined),
});

const counter = defineSubject({
  name: 'counter',
  model: models.counter,
  spec: sequentialCounter,
  inputs: counterInputs,
  rename: (value) => -3 * Number(value),
  impossibleOutput: () => 0.5,
});

const set = defineSubject({
  name: 'set',
  model: models.set,
  spec: sequentialSet,
  inputs: setInputs,
});

const setall = defineSubject({
  name: 'setall',
  model: models.setall,
  spec: sequentialSetAll,
  inputs: setAllInputs,
  ignoredOutputKinds: ['add'],
  impossibleOutput: ({ kind }) => (kind === 'read' ? ['never'] : undefined),
});

const queue = defineSubject({
  name: 'queue',
  model: models.queue,
  spec: sequentialQueue,
  inputs: queueInputs,
  ignoredOutputKinds: ['enq'],
  impossibleOutput: ({ kind }) => (kind === 'enq' ? undefined : 'never'),
});

const stack = defineSubject({
  name: 'stack',
  model: models.stack,
  spec: sequentialStack,
  inputs: stackInputs,
  ignoredOutputKinds: ['push'],
  impossibleOutput: ({ kind }) => (kind === 'push' ? undefined : 'never'),
});

const pqueue = defineSubject({
  name: 'pqueue',
  model: models.pqueue,
  spec: sequentialPqueue,
  inputs: pqueueInputs,
  rename: (value) => 3 * Number(value) - 50,
  ignoredOutputKinds: ['insert'],
  impossibleOutput: ({ kind }) => (kind === 'insert' ? undefined : 1e9),
});

const mutex = defineSubject({
  name: 'mutex',
  model: models.mutex,
  spec: sequentialMutex,
  inputs: mutexInputs,
});

const multiRegister = defineSubject({
  name: 'multi-register',
  model: models['multi-register'],
  spec: sequentialMultiRegister,
  inputs: multiRegisterInputs,
  ignoredOutputKinds: ['write'],
  impossibleOutput: impossibleReadOutput,
});

const transactions = defineSubject({
  name: 'multi-register with transactions',
  model: multiRegisterFrom({ initial: { x: 1, '"x': '#1' } }),
  spec: { ...sequentialMultiRegister, initial: { x: 1, '"x': '#1' } },
  inputs: transactionInputs,
  impossibleOutput: impossibleReadOutput,
});

const identity = (value: string | number): string | number => value;

const bank = defineSubject({
  name: 'bank',
  model: bankFrom({ initial: BALANCES }),
  spec: sequentialBank,
  inputs: bankInputs,
  hasNamedAnomalies: false,
  rename: identity,
  impossibleOutput: ({ kind }) => (kind === 'transfer' ? undefined : 0.5),
});

const services = [
  defineSubject({
    name: 'reentrant-mutex',
    model: models['reentrant-mutex'],
    spec: sequentialReentrant,
    inputs: reentrantInputs,
    hasNamedAnomalies: false,
  }),
  defineSubject({
    name: 'semaphore',
    model: semaphoreOf({ permits: PERMITS }),
    spec: sequentialSemaphore,
    inputs: semaphoreInputs,
    hasNamedAnomalies: false,
    rename: identity,
  }),
  defineSubject({
    name: 'swap-register',
    model: models['swap-register'],
    spec: sequentialSwap,
    inputs: swapInputs,
    impossibleOutput: () => 'never',
  }),
  defineSubject({
    name: 'job',
    model: models.job,
    spec: sequentialJobs,
    inputs: jobInputs,
    hasNamedAnomalies: false,
  }),
];

function impossibleReadOutput(input: MultiRegisterInput): MultiRegisterOutput | undefined {
  if (input.kind === 'write') return undefined;
  return Object.fromEntries(input.keys.map((key) => [key, 'never']));
}

export const subjects: readonly AnySubject[] = [
  register,
  casRegister,
  ...kvStores,
  versions,
  counter,
  set,
  setall,
  queue,
  stack,
  pqueue,
  mutex,
  multiRegister,
  transactions,
  bank,
  ...services,
];
