/**
 * Models accounts and atomic transfers, to detect lost money, created money and partially visible
 * transfers.
 */

import { assertKnownOptions } from '../base/option-names.ts';
import { hashData } from '../base/hash-data.ts';
import { classifyBank } from '../explain/classify/bank.ts';
import { ILLEGAL, UNKNOWN } from '../model.ts';
import type { Model } from '../model.ts';
import type { Balances, BankInput, BankOutput } from './bank-operations.ts';
import { formatModelValue } from './scalar.ts';
import { checkedSum } from './sum.ts';

export type { Balances, BankInput, BankOutput } from './bank-operations.ts';

/** The balance of each account. Accounts with a zero balance are omitted. */
export type BankState = ReadonlyMap<string, number>;

/** The type of the model that `bank` creates. */
export type BankModel = Model<BankState, BankInput, BankOutput>;

type Transfer = BankInput & { readonly kind: 'transfer' };
type OutputOrUnknown = BankOutput | typeof UNKNOWN;

/**
 * Creates a model of bank accounts with atomic transfers. A transfer that would overdraw an account
 * must be rejected. `initial` sets the opening balances, and unlisted accounts start at 0. Default:
 * `{}`.
 *
 * @example
 * ```ts
 * const model = bank({ initial: { alice: 100, bob: 50 } });
 * ```
 */
export function bank(options: { readonly initial?: Balances } = {}): BankModel {
  assertKnownOptions('bank', options, ['initial']);
  const initial = new Map(
    Object.entries(options.initial ?? {}).filter(([, balance]) => balance !== 0),
  );
  return {
    name: 'bank',
    init: () => initial,
    step(state, input, output) {
      if (input.kind !== 'transfer') {
        return output === UNKNOWN || isValidRead(state, input, output) ? state : ILLEGAL;
      }
      const { from, to, amount } = input;
      const hasFunds = from === null || (state.get(from) ?? 0) >= amount;
      if (output !== UNKNOWN && hasFunds === (output === false)) return ILLEGAL;
      return hasFunds ? adjustBalance(adjustBalance(state, from, -amount), to, amount) : state;
    },
    equal: (a, b) =>
      a.size === b.size && [...a].every(([account, balance]) => b.get(account) === balance),
    hash: (state) => {
      let hash = 0;
      for (const entry of state) hash = (hash + hashData(entry)) | 0;
      return hash;
    },
    isReadOnly: (input, output) => input.kind !== 'transfer' || output === false,
    enables(input, output, other, otherOutput) {
      if (input.kind !== 'transfer' || output === false) return false;
      if (isReversed(input)) return true;
      if (other.kind !== 'transfer')
        return readsAccount(other, input.from) || readsAccount(other, input.to);
      return other.from !== null && other.from === (otherOutput === false ? input.from : input.to);
    },
    commutes: (input, output, other, otherOutput) =>
      !canAffect(input, output, other, otherOutput) &&
      !canAffect(other, otherOutput, input, output),
    classify: classifyBank,
    describeOperation(input, output) {
      const result = output === UNKNOWN ? '?' : formatModelValue(output);
      if (input.kind === 'read') return `read -> ${result}`;
      if (input.kind === 'balance') return `balance of ${input.account} -> ${result}`;
      const { from, to, amount } = input;
      const route = `${from === null ? '' : ` from ${from}`}${to === null ? '' : ` to ${to}`}`;
      return `transfer ${amount}${route}${output === false ? ' -> refused' : output === UNKNOWN ? ' -> ?' : ''}`;
    },
    describeState: (state) => formatModelValue(Object.fromEntries(state)),
  };
}

function isValidRead(
  state: BankState,
  input: Exclude<BankInput, Transfer>,
  output: BankOutput,
): boolean {
  if (input.kind === 'balance') return output === (state.get(input.account) ?? 0);
  if (output === null || typeof output !== 'object') return false;
  const balances = Object.entries(output).filter(([, balance]) => balance !== 0);
  return (
    balances.length === state.size &&
    balances.every(([account, balance]) => state.get(account) === balance)
  );
}

function adjustBalance(state: BankState, account: string | null, amount: number): BankState {
  if (account === null) return state;
  const balance = checkedSum(state.get(account) ?? 0, amount);
  const next = new Map(state);
  if (balance === 0) next.delete(account);
  else next.set(account, balance);
  return next;
}

/** A negative amount debits `to` and credits `from`, so the search hints assume nothing about it. */
const isReversed = (input: BankInput): boolean => input.kind === 'transfer' && input.amount < 0;

function readsAccount(input: BankInput, account: string | null): boolean {
  if (account === null) return false;
  if (input.kind === 'transfer') return input.from === account;
  return input.kind === 'read' || input.account === account;
}

/** Returns whether the result or effect of `other` can depend on whether `input` ran first. */
function canAffect(
  input: BankInput,
  output: OutputOrUnknown,
  other: BankInput,
  otherOutput: OutputOrUnknown,
): boolean {
  if (input.kind !== 'transfer' || output === false) return false;
  if (isReversed(input) || isReversed(other)) return true;
  const isSuccess = (result: OutputOrUnknown): boolean => result !== UNKNOWN && result !== false;
  // If both transfers succeeded, the account had funds for both debits in either order, so only a
  // credit can matter.
  const debitMatters = !(other.kind === 'transfer' && isSuccess(output) && isSuccess(otherOutput));
  return readsAccount(other, input.to) || (debitMatters && readsAccount(other, input.from));
}
