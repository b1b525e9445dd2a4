// Computes the trace hash incrementally from the fields of every event and payload, in order. Equal
// hashes identify identical runs.

import { unreachable } from '../../../base/assert.ts';
import type { Writer } from '../../../base/bytes.ts';
import { newWriter } from '../../../base/bytes.ts';
import type { Hash } from '../../../base/hash.ts';
import { hashInt, mix, mixBytes, mixString, mixWide, newHash } from '../../../base/hash.ts';
import { isStream } from '../../kv/stream-operations.ts';
import type { Ballot } from '../../protocol/ballot.ts';
import { writeCommand, writeOperation } from '../../protocol/codec/command.ts';
import { writeConfiguration } from '../../protocol/codec/configuration.ts';
import { writeReplyResult } from '../../protocol/codec/fields.ts';
import { encodeMessage } from '../../protocol/codec/message.ts';
import { writeHeader } from '../../protocol/codec/snapshot.ts';
import type { Format } from '../../protocol/configuration.ts';
import { NEWEST_FORMAT } from '../../protocol/configuration.ts';
import type { Message } from '../../protocol/message.ts';
import type { DiskContents, RecoveredRecord } from '../../protocol/record.ts';
import type { Effect } from '../../replica/io.ts';
import { COVERAGE_POINT_CODES } from '../../replica/coverage-points.ts';
import type { ScheduledAction } from './action.ts';
import {
  EFFECT_CODES,
  ACTION_CODES,
  INPUT_CODES,
  OUTCOME_CODES,
  READ_CODES,
  RECORD_CODES,
  SESSION_EFFECT_CODES,
  SESSION_INPUT_CODES,
  SESSION_TIMER_CODES,
  STATE_CODE,
  TIMER_CODES,
} from './trace-codes.ts';
import type { StoreResult } from '../../kv/stream-operations.ts';
import type { ClientEffect } from '../client-step.ts';
import type { KvResult } from '../../kv/operation.ts';

type ReplicaAction = Extract<ScheduledAction, { readonly kind: 'replica' }>;
type ClientAction = Extract<ScheduledAction, { readonly kind: 'client' }>;

export interface TraceHash {
  readonly hash: Hash;
  readonly scratch: Writer;
  /** Caches the last message's hash, because a broadcast sends the same object several times. */
  lastMessage: Message | null;
  lastFormat: Format;
  lastPayload: number;
}

export function newTraceHash(): TraceHash {
  return {
    hash: newHash(),
    scratch: newWriter(),
    lastMessage: null,
    lastFormat: 1,
    lastPayload: 0,
  };
}

/** Hashes the first `length` bytes of a payload. */
export function bytesHash(bytes: Uint8Array, length = bytes.length): number {
  const hash = newHash();
  mixBytes(hash, bytes, length);
  return hashInt(hash);
}

/** Hashes a message's wire encoding. */
export function payloadHash(trace: TraceHash, message: Message, format: Format): number {
  if (trace.lastMessage === message && trace.lastFormat === format) return trace.lastPayload;
  trace.scratch.length = 0;
  encodeMessage(trace.scratch, message, format);
  trace.lastMessage = message;
  trace.lastFormat = format;
  trace.lastPayload = bytesHash(trace.scratch.bytes, trace.scratch.length);
  return trace.lastPayload;
}

/** Adds a value's binary encoding to the trace hash. */
function foldEncoded<T>(
  { hash, scratch }: TraceHash,
  write: (writer: Writer, value: T) => void,
  value: T,
): void {
  scratch.length = 0;
  write(scratch, value);
  mixBytes(hash, scratch.bytes, scratch.length);
}

/**
 * Hashes a message that bypassed the network and so has no wire format. The newest format is used
 * to encode it.
 */
function localMessageHash(trace: TraceHash, message: Message): number {
  return payloadHash(trace, message, NEWEST_FORMAT);
}

function foldBallot(hash: Hash, { round, replica }: Ballot): void {
  mix(hash, round);
  mix(hash, replica);
}

function foldRecord(trace: TraceHash, record: RecoveredRecord): void {
  const { hash } = trace;
  mix(hash, RECORD_CODES[record.kind]);
  if (record.kind === 'identity') {
    mix(hash, record.replica);
    mix(hash, record.life);
    mixWide(hash, record.base);
    return;
  }
  foldBallot(hash, record.ballot);
  if (record.kind === 'promise') return;
  mixWide(hash, record.slot);
  if (record.kind === 'acceptance') foldEncoded(trace, writeCommand, record.command);
}

function foldRecords(trace: TraceHash, records: readonly RecoveredRecord[]): void {
  mix(trace.hash, records.length);
  for (const record of records) foldRecord(trace, record);
}

function foldDisk(trace: TraceHash, disk: DiskContents): void {
  const { hash } = trace;
  foldRecords(trace, disk.records);
  mix(hash, disk.snapshot === null ? 0 : 1);
  if (disk.snapshot !== null) foldEncoded(trace, writeHeader, disk.snapshot.header);
  mixWide(hash, disk.compactedTo);
  mix(hash, disk.isDoubtful ? 1 : 0);
}

/** Adds a replica's input to the trace hash. */
function foldInput(trace: TraceHash, { input, frame, payloadHash: payload }: ReplicaAction): void {
  const { hash } = trace;
  mix(hash, INPUT_CODES[input.kind]);
  switch (input.kind) {
    case 'start':
      foldDisk(trace, input.disk);
      mixWide(hash, input.freshLife);
      mixWide(hash, input.namesAfter ?? 0);
      return;
    case 'message':
      mix(hash, input.from);
      mix(hash, payload);
      return;
    case 'client':
      // Operator requests bypass the network, so they have no precomputed payload hash.
      mix(hash, frame === null ? localMessageHash(trace, input.message) : payload);
      return;
    case 'timer':
      mix(hash, TIMER_CODES[input.timer]);
      return;
    case 'durable':
      mixWide(hash, input.upTo);
      return;
    case 'snapshot-durable':
      mixWide(hash, input.slot);
      return;
    case 'disk-failed':
      mixString(hash, input.reason);
      return;
  }
  unreachable(input);
}

function foldSessionInput(trace: TraceHash, { input, payloadHash: payload }: ClientAction): void {
  const { hash } = trace;
  mix(hash, SESSION_INPUT_CODES[input.kind]);
  switch (input.kind) {
    case 'invoke':
      mixWide(hash, input.request);
      mix(hash, READ_CODES[input.read]);
      if (!isStream(input.operation)) foldEncoded(trace, writeOperation, input.operation);
      else mixString(hash, input.operation.kind);
      return;
    case 'message':
      mix(hash, input.from);
      mix(hash, payload);
      return;
    case 'timer':
      mix(hash, SESSION_TIMER_CODES[input.timer]);
      mixWide(hash, input.request);
      return;
  }
  unreachable(input);
}

/** Adds an action's time, actor and input to the trace hash. */
export function foldAction(trace: TraceHash, atMs: number, action: ScheduledAction): void {
  const { hash } = trace;
  mix(hash, ACTION_CODES[action.kind]);
  mixWide(hash, atMs);
  if ('link' in action && action.link !== null)
    mix(hash, 2 * action.link.peer + Number(action.link.isUp));
  if (action.kind === 'client') {
    mix(hash, action.session);
    foldSessionInput(trace, action);
    return;
  }
  mix(hash, action.replica);
  mix(hash, action.incarnation);
  if (action.kind !== 'replica') return;
  mixWide(hash, action.clockMs);
  mix(hash, action.software);
  foldInput(trace, action);
}

/**
 * Adds a replica's effect to the trace hash. `foldFrame` adds the payloads of sent messages
 * separately.
 */
export function foldEffect(trace: TraceHash, effect: Effect): void {
  const { hash } = trace;
  mix(hash, EFFECT_CODES[effect.kind]);
  switch (effect.kind) {
    case 'persist':
      mixWide(hash, effect.upTo);
      foldRecords(trace, effect.records);
      return;
    case 'rewrite':
      foldRecords(trace, effect.records);
      return;
    case 'save-snapshot':
      foldEncoded(trace, writeHeader, effect.snapshot.header);
      return;
    case 'send':
      mix(hash, effect.to);
      return;
    case 'reply':
    case 'follow':
      return;
    case 'timer':
      mix(hash, TIMER_CODES[effect.timer]);
      mix(hash, effect.afterMs);
      mix(hash, effect.jitterMs);
      return;
    case 'halt':
      mixString(hash, effect.reason);
      return;
    case 'self':
      mix(hash, localMessageHash(trace, effect.message));
      return;
    case 'live':
      mix(hash, effect.life);
      return;
    case 'lead':
      foldBallot(hash, effect.ballot);
      foldEncoded(trace, writeConfiguration, effect.configuration);
      return;
    case 'decide':
      mixWide(hash, effect.slot);
      foldEncoded(trace, writeCommand, effect.command);
      return;
    case 'apply':
    case 'install':
      mixWide(hash, effect.slot);
      mix(hash, effect.digest);
      return;
    case 'configure':
      foldEncoded(trace, writeConfiguration, effect.configuration);
      return;
    case 'mark':
      mix(hash, COVERAGE_POINT_CODES[effect.mark]);
      return;
  }
  unreachable(effect);
}

/**
 * Adds a sent message to the trace hash and returns its payload hash, or 0 if hashing is disabled.
 */
export function foldFrame(trace: TraceHash | null, message: Message, format: Format): number {
  if (trace === null) return 0;
  const payload = payloadHash(trace, message, format);
  mix(trace.hash, payload);
  return payload;
}

/** The result of a listing or watch contains lists, and has no wire format. */
const hasWireFormat = (output: StoreResult): output is KvResult =>
  output === null || typeof output !== 'object' || !Object.values(output).some(Array.isArray);

function foldOutput(trace: TraceHash, output: StoreResult): void {
  if (hasWireFormat(output)) foldEncoded(trace, writeReplyResult, output);
  else mixString(trace.hash, JSON.stringify(output));
}

/** Adds a client session's effect to the trace hash. */
export function foldSessionEffect(trace: TraceHash, effect: ClientEffect): void {
  const { hash } = trace;
  mix(hash, SESSION_EFFECT_CODES[effect.kind]);
  switch (effect.kind) {
    case 'send':
      mix(hash, effect.to);
      return;
    case 'timer':
      mix(hash, SESSION_TIMER_CODES[effect.timer]);
      mixWide(hash, effect.request);
      mix(hash, effect.afterMs);
      return;
    case 'complete':
      mixWide(hash, effect.request);
      mix(hash, OUTCOME_CODES[effect.outcome.kind]);
      if (effect.outcome.kind === 'ok') foldOutput(trace, effect.outcome.output);
      else mixString(hash, effect.outcome.reason);
      return;
    case 'over':
      return;
  }
  unreachable(effect);
}

/** Adds a replica's state digest to the trace hash, if a digest was requested. */
export function foldDigest(trace: TraceHash | null, digest: string | null): void {
  if (trace === null || digest === null) return;
  mix(trace.hash, STATE_CODE);
  mixString(trace.hash, digest);
}
