/**
 * Independent specifications and input generators for the bank, lock, semaphore, swap and job
 * models.
 */

import type { Balances, BankOutput } from '../src/models/bank.ts';
import type { BankInput, JobInput, SemaphoreInput, SwapRegisterInput } from '../src/index.ts';
import type { MutexOutput } from '../src/models/mutex.ts';
import type { ReentrantMutexInput } from '../src/models/reentrant-mutex.ts';
import type { RegisterValue } from '../src/models/register.ts';
import type { Scalar } from '../src/models/scalar.ts';
import { pick } from './inputs.ts';
import type { RandomInt, InputGenerators } from './inputs.ts';
import type { Sequential } from './oracle.ts';

/** Success is recorded as true or null, and rejection as false. */
const acceptsNullAsSuccess = (expected: unknown, seen: unknown): boolean =>
  expected === (seen ?? true);

export const BALANCES: Balances = { a: 3, b: 2 };

export const sequentialBank: Sequential<Balances, BankInput, BankOutput> = {
  initial: BALANCES,
  apply(balances, input) {
    if (input.kind === 'read') return [balances, balances];
    if (input.kind === 'balance') return [balances, balances[input.account] ?? 0];
    const { from, to, amount } = input;
    const next = { ...balances };
    if (from !== null) next[from] = (next[from] ?? 0) - amount;
    if (from !== null && (next[from] ?? 0) < 0) return [balances, false];
    if (to !== null) next[to] = (next[to] ?? 0) + amount;
    return [next, true];
  },
  accepts(expected, seen, { kind }) {
    if (kind === 'transfer') return acceptsNullAsSuccess(expected, seen);
    if (kind === 'balance') return expected === seen;
    return seen !== null && keyOf(expected as Balances) === keyOf(seen as Balances);
  },
  key: keyOf,
};

function keyOf(balances: Balances): string {
  const nonzeroBalances = Object.entries(balances).filter(([, amount]) => amount !== 0);
  return JSON.stringify(nonzeroBalances.toSorted(([a], [b]) => (a < b ? -1 : 1)));
}

export const bankInputs: InputGenerators<unknown, BankInput> = {
  few(randomInt) {
    const kind = pick(randomInt, 'transfer', 'transfer', 'balance', 'read');
    const account = (): string => pick(randomInt, 'a', 'b', 'c');
    if (kind === 'read') return { kind };
    if (kind === 'balance') return { kind, account: account() };
    const outside = randomInt(8);
    const from = outside === 0 ? null : account();
    return { kind, from, to: outside === 1 ? null : account(), amount: 1 + randomInt(3) };
  },
  unique(randomInt, serial) {
    const kind = pick(randomInt, 'transfer', 'transfer', 'read');
    if (kind === 'read') return { kind };
    return { kind, from: null, to: pick(randomInt, 'a', 'b'), amount: 1 + serial };
  },
};

/** The state lists the owner once for each time it has acquired the lock. */
export const sequentialReentrant: Sequential<readonly Scalar[], ReentrantMutexInput, MutexOutput> =
  {
    initial: [],
    apply(holds, { kind, owner }) {
      if (kind === 'acquire') {
        return holds.some((holder) => holder !== owner)
          ? [holds, false]
          : [[...holds, owner], true];
      }
      return holds[0] === owner ? [holds.slice(1), true] : [holds, false];
    },
    accepts: acceptsNullAsSuccess,
  };

export const reentrantInputs: InputGenerators<readonly Scalar[], ReentrantMutexInput> = {
  few: (randomInt) => ({
    kind: pick(randomInt, 'acquire', 'release'),
    owner: pick<Scalar>(randomInt, 'a', 'b'),
  }),
  unique: (randomInt, serial, holds) => ({
    kind: pick(randomInt, 'acquire', 'release'),
    owner: randomInt(4) === 0 ? serial : (holds[0] ?? serial),
  }),
};

export const PERMITS = 3;

export const sequentialSemaphore: Sequential<number, SemaphoreInput, MutexOutput> = {
  initial: 0,
  apply(permitsInUse, { kind, permits = 1 }) {
    const next = kind === 'acquire' ? permitsInUse + permits : permitsInUse - permits;
    return next < 0 || next > PERMITS ? [permitsInUse, false] : [next, true];
  },
  accepts: acceptsNullAsSuccess,
};

const semaphoreInput = (randomInt: RandomInt): SemaphoreInput => {
  const kind = pick(randomInt, 'acquire', 'release', 'acquire');
  return randomInt(2) === 0 ? { kind } : { kind, permits: randomInt(4) };
};

export const semaphoreInputs: InputGenerators<unknown, SemaphoreInput> = {
  few: semaphoreInput,
  unique: semaphoreInput,
};

export const sequentialSwap: Sequential<RegisterValue, SwapRegisterInput, RegisterValue> = {
  initial: null,
  apply: (value, input) => [input.kind === 'swap' ? input.value : value, value],
};

export const swapInputs: InputGenerators<unknown, SwapRegisterInput> = {
  few: (randomInt) =>
    randomInt(3) === 0
      ? { kind: 'read' }
      : { kind: 'swap', value: pick(randomInt, '1', '2', '3', null) },
  unique: (randomInt, serial) =>
    randomInt(2) === 0 ? { kind: 'read' } : { kind: 'swap', value: serial + 1 },
};

/** Maps each job to the worker that claimed it and whether it is finished. */
type Claims = Readonly<Record<string, { readonly by: Scalar; readonly isDone: boolean }>>;

export const sequentialJobs: Sequential<Claims, JobInput, MutexOutput> = {
  initial: {},
  apply(claims, { kind, job, worker }) {
    const claim = claims[String(job)];
    if (kind === 'claim') {
      if (claim !== undefined) return [claims, false];
      return [{ ...claims, [String(job)]: { by: worker, isDone: false } }, true];
    }
    if (claim?.by !== worker || claim.isDone) return [claims, false];
    return [{ ...claims, [String(job)]: { by: worker, isDone: true } }, true];
  },
  accepts: acceptsNullAsSuccess,
  key: (claims) => JSON.stringify(Object.entries(claims).toSorted(([a], [b]) => (a < b ? -1 : 1))),
};

const jobInput = (randomInt: RandomInt): JobInput => ({
  kind: pick(randomInt, 'claim', 'finish'),
  job: pick<Scalar>(randomInt, 'mail', 'mail', 'bill'),
  worker: pick<Scalar>(randomInt, 'a', 'b'),
});

export const jobInputs: InputGenerators<unknown, JobInput> = { few: jobInput, unique: jobInput };
