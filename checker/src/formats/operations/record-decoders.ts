/**
 * Decoders for the bank, job and lease models, whose operations take a record of named arguments.
 */

import type { BankInput, JobInput, LeaseInput } from '../../index.ts';
import type { BankOutput, MutexOutput } from '../../internal/index.ts';
import type { PlainValue } from '../syntax/edn.ts';
import {
  expectNonNegative,
  describeValue,
  isScalar,
  expectNumber,
  PhraseError,
  expectScalar,
  unknownOperationError,
  decodeSuccess,
} from './payload.ts';
import type { OperationDecoder } from './payload.ts';

type Fields = Readonly<Record<string, PlainValue | undefined>>;

function expectRecord(value: PlainValue, expected: string): Fields {
  if (typeof value === 'object' && value !== null && !Array.isArray(value)) return value as Fields;
  throw new PhraseError(describeValue(value), expected);
}

/** Converts an account identifier, which is usually a number, to a string. */
function parseAccount(value: PlainValue | undefined): string {
  if (isScalar(value)) return String(value);
  throw new PhraseError(describeValue(value), 'the name of an account');
}

export const bank: OperationDecoder<BankInput, BankOutput> = {
  operationNames: ['transfer', 'balance', 'read'],
  input(payload) {
    const { f, argument } = payload;
    if (f === 'read') return { kind: 'read' };
    if (f === 'balance') return { kind: 'balance', account: parseAccount(argument) };
    if (f !== 'transfer') throw unknownOperationError(payload, bank.operationNames);
    const {
      from = null,
      to = null,
      amount: rawAmount = null,
    } = expectRecord(argument, 'from, to and amount');
    return {
      kind: 'transfer',
      from: from === null ? null : parseAccount(from),
      to: to === null ? null : parseAccount(to),
      amount: expectNonNegative(rawAmount, 'the amount'),
    };
  },
  output(payload, { kind }) {
    const { result } = payload;
    if (kind === 'transfer') return decodeSuccess(payload);
    if (kind === 'balance') return expectNumber(result, 'the balance, a number');
    const balances = Object.entries(expectRecord(result, 'the balance of every account'));
    return Object.fromEntries(
      balances.map(([name, balance = null]) => [
        name,
        expectNumber(balance, 'a balance, a number'),
      ]),
    );
  },
};

const JOB_OPERATIONS = ['claim', 'finish'] as const;

export const job: OperationDecoder<JobInput, MutexOutput> = {
  operationNames: JOB_OPERATIONS,
  input(payload) {
    const kind = JOB_OPERATIONS.find((name) => name === payload.f);
    if (kind === undefined) throw unknownOperationError(payload, JOB_OPERATIONS);
    const { job: jobId = null, worker = null } = expectRecord(payload.argument, 'job and worker');
    return {
      kind,
      job: expectScalar(jobId, 'the job'),
      worker: expectScalar(worker, 'the worker'),
    };
  },
  output: decodeSuccess,
};

const LEASE_OPERATIONS = ['acquire', 'renew', 'release'] as const;

export const lease: OperationDecoder<LeaseInput, MutexOutput> = {
  operationNames: LEASE_OPERATIONS,
  input(payload) {
    const kind = LEASE_OPERATIONS.find((name) => name === payload.f);
    if (kind === undefined) throw unknownOperationError(payload, LEASE_OPERATIONS);
    const argument = expectRecord(payload.argument, 'owner, forMs, askedMs and answeredMs');
    const { answeredMs = null } = argument;
    const request = {
      owner: expectScalar(argument['owner'] ?? null, 'the owner'),
      askedMs: expectNumber(argument['askedMs'] ?? null, 'askedMs, a number'),
      answeredMs: answeredMs === null ? null : expectNumber(answeredMs, 'answeredMs, a number'),
    };
    if (kind === 'release') return { kind, ...request };
    return { kind, ...request, forMs: expectNonNegative(argument['forMs'] ?? null, 'forMs') };
  },
  output: decodeSuccess,
};
