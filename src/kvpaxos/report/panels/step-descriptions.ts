// Describes a trace step: the input that a replica or client received, and the effects it produced.

import { pluralize } from '../../../base/numbers.ts';
import { unreachable } from '../../../base/assert.ts';
import type { TraceEntry } from '../../../lab/run/outcome.ts';
import type { Fault } from '../../../lab/faults/fault.ts';
import { describeConfiguration, describeDisk } from '../narrative/cluster-descriptions.ts';
import { joinWithAnd, processName, replicaName, requestName } from '../narrative/names.ts';
import { formatMessageSubject } from '../../protocol/message-descriptors.ts';
import { formatBallot } from '../../protocol/ballot.ts';
import type { Message } from '../../protocol/message.ts';
import { formatSlot, showMessage } from './message-descriptions.ts';
import { FULL_TEXT_MAX, LABEL_TEXT_MAX, escapeInvisible } from '../../../report/view/format.ts';
import { showCommand, showFault, showOperation, showResult } from './format.ts';
import type { StoreOperation, StoreResult } from '../../kv/stream-operations.ts';

type ReplicaEntry = Extract<TraceEntry, { readonly kind: 'replica' }>;
type ClientEntry = Extract<TraceEntry, { readonly kind: 'client' }>;
type Effect = ReplicaEntry['effects'][number];
type Write = Extract<Effect, { readonly kind: 'persist' | 'rewrite' | 'save-snapshot' }>;

/** A one-sentence summary of a step, with details such as the content of the received message. */
export interface StepDescription {
  readonly sentence: string;
  readonly detail: string;
}

const messageName = (message: Message): string =>
  `${message.kind} ${formatMessageSubject(message)}`;

/** Describes the records or snapshot in a disk write. */
export function describeDiskWrite(write: Write): string {
  if (write.kind === 'save-snapshot') {
    return `a snapshot below ${formatSlot(write.snapshot.header.slot)}`;
  }
  const records = write.records.map((record) => {
    switch (record.kind) {
      case 'identity':
        return `identity for generation ${String(record.life)}`;
      case 'promise':
        return `promise of ballot ${formatBallot(record.ballot)}`;
      case 'acceptance':
        return `acceptance of ${formatSlot(record.slot)} in ballot ${formatBallot(record.ballot)}`;
    }
    return unreachable(record);
  });
  const shown = records.length === 0 ? 'nothing' : joinWithAnd(records.slice(0, 6));
  const more = records.length > 6 ? ` and ${String(records.length - 6)} more` : '';
  return write.kind === 'rewrite' ? `a full log rewrite: ${shown}${more}` : `${shown}${more}`;
}

/** Client operations, keyed by request name. */
export type OperationsByRequest = ReadonlyMap<string, StoreOperation>;

/** Describes a request and its result, such as `c0/2, get(x): the key is absent`. */
function describeRequestResult(
  request: string,
  result: StoreResult,
  operations: OperationsByRequest,
): string {
  const operation = operations.get(request);
  if (operation === undefined) return `${request}: ${result === null ? 'done' : String(result)}`;
  const resultText = showResult(operation, result).replace(/^returned: /, '');
  return `${request}, ${showOperation(operation, LABEL_TEXT_MAX)}: ${resultText}`;
}

type Reply = Extract<Effect, { readonly kind: 'reply' }>['message'];

function describeReply(message: Reply, operations: OperationsByRequest): string {
  const request = requestName(message.client, message.request);
  if (message.kind === 'reply')
    return `responds to ${describeRequestResult(request, message.result, operations)}`;
  return `responds to ${request}: ${showMessage(message)}`;
}

/** Describes a replica's effect as a verb phrase, such as `executes #3`. */
export function showEffect(effect: Effect, operations: OperationsByRequest): string {
  switch (effect.kind) {
    case 'persist':
    case 'rewrite':
    case 'save-snapshot':
      return `writes to its disk: ${describeDiskWrite(effect)}`;
    case 'send':
      return `sends ${messageName(effect.message)} to ${replicaName(effect.to)}`;
    case 'reply':
      return describeReply(effect.message, operations);
    case 'timer': {
      const jitter =
        effect.jitterMs > 0 ? ` plus up to ${String(effect.jitterMs)} ms of jitter` : '';
      return `sets its ${effect.timer} timer: ${String(effect.afterMs)} ms${jitter}`;
    }
    case 'halt':
      return `halts: ${escapeInvisible(effect.reason)}`;
    case 'self':
      return `counts its own ${messageName(effect.message)}`;
    case 'live':
      return `votes in generation ${String(effect.life)}`;
    case 'lead':
      return `becomes leader with ballot ${formatBallot(effect.ballot)}`;
    case 'follow':
      return 'steps down';
    case 'decide':
      return `learns that ${formatSlot(effect.slot)} is decided: ${showCommand(effect.command)}`;
    case 'apply':
      return `executes ${formatSlot(effect.slot)}`;
    case 'install':
      return `installs a snapshot of the slots below ${formatSlot(effect.slot)}`;
    case 'configure': {
      const { number } = effect.configuration;
      return `learns configuration ${String(number)}: ${describeConfiguration(effect.configuration)}`;
    }
    case 'mark':
      return `hits coverage point: ${effect.mark}`;
  }
  return unreachable(effect);
}

/**
 * Describes effects in order, one per line. A message sent to several replicas takes a single line.
 */
function effectLines(effects: readonly Effect[], operations: OperationsByRequest): string[] {
  const lines: { readonly text: string; readonly to: string[] }[] = [];
  for (const effect of effects) {
    if (effect.kind !== 'send') {
      lines.push({ text: showEffect(effect, operations), to: [] });
      continue;
    }
    const text = `sends ${messageName(effect.message)} to `;
    const last = lines.at(-1);
    if (last?.text === text) last.to.push(replicaName(effect.to));
    else lines.push({ text, to: [replicaName(effect.to)] });
  }
  return lines.map(({ text, to }) => (to.length === 0 ? text : text + joinWithAnd(to)));
}

function describeReplicaStep({ replica, input }: ReplicaEntry): StepDescription {
  const name = replicaName(replica);
  switch (input.kind) {
    case 'start':
      return { sentence: `${name} starts ${describeDisk(input.disk)}`, detail: '' };
    case 'message': {
      const sentence = `${name} receives ${messageName(input.message)} from ${replicaName(input.from)}`;
      return { sentence, detail: showMessage(input.message) };
    }
    case 'client': {
      const { message } = input;
      const sender = message.kind === 'change' ? 'the operator' : processName(message.client);
      const sentence = `${name} receives ${messageName(message)} from ${sender}`;
      return { sentence, detail: showMessage(message) };
    }
    case 'timer':
      return { sentence: `the ${input.timer} timer of ${name} fires`, detail: '' };
    case 'durable': {
      const records = pluralize(input.upTo, 'record');
      return { sentence: `the disk of ${name} has synced ${records} since startup`, detail: '' };
    }
    case 'snapshot-durable':
      return {
        sentence: `the disk of ${name} has synced the snapshot below ${formatSlot(input.slot)}`,
        detail: '',
      };
    case 'disk-failed':
      return {
        sentence: `the disk of ${name} fails: ${escapeInvisible(input.reason)}`,
        detail: '',
      };
  }
  return unreachable(input);
}

function describeClientStep({ session, input }: ClientEntry): StepDescription {
  const name = processName(session);
  switch (input.kind) {
    case 'invoke': {
      const operationText = showOperation(input.operation, FULL_TEXT_MAX);
      return {
        sentence: `${name} invokes ${operationText}`,
        detail: `Request ${requestName(session, input.request)}`,
      };
    }
    case 'message': {
      const sentence = `${name} receives ${messageName(input.message)} from ${replicaName(input.from)}`;
      return { sentence, detail: showMessage(input.message) };
    }
    case 'timer':
      return {
        sentence: `the ${input.timer} timer of ${requestName(session, input.request)} fires`,
        detail: '',
      };
  }
  return unreachable(input);
}

type ClientEffect = ClientEntry['effects'][number];
type Completion = Extract<ClientEffect, { readonly kind: 'complete' }>;

/**
 * Describes the outcome of a request, such as `c0/1, put(x, "1"): done` or `c0/1: info, timed out`.
 */
export function describeCompletion(
  session: number,
  { request, outcome }: Completion,
  operations: OperationsByRequest,
): string {
  const name = requestName(session, request);
  if (outcome.kind === 'ok') return describeRequestResult(name, outcome.output, operations);
  return `${name}: ${outcome.kind}, ${escapeInvisible(outcome.reason)}`;
}

function describeClientEffect(
  session: number,
  effect: ClientEffect,
  operations: OperationsByRequest,
): string {
  switch (effect.kind) {
    case 'send':
      return `sends ${messageName(effect.message)} to ${replicaName(effect.to)}`;
    case 'timer':
      return `sets the ${effect.timer} timer of ${requestName(session, effect.request)}: ${String(effect.afterMs)} ms`;
    case 'over':
      return 'the session has ended';
    case 'complete': {
      const { outcome } = effect;
      const name = requestName(session, effect.request);
      if (outcome.kind !== 'ok')
        return `${name} completes as ${outcome.kind}: ${escapeInvisible(outcome.reason)}`;
      return `completes as ok: ${describeRequestResult(name, outcome.output, operations)}`;
    }
  }
  return unreachable(effect);
}

const LOSSES = {
  partition: 'is lost to a partition',
  crash: 'is lost: its receiver was down, or had restarted',
  unreadable: 'is lost: its receiver cannot read its format',
} as const;

/**
 * Describes a trace entry. `frames` maps the frame numbers of in-flight messages to their
 * descriptions.
 */
export function describeTraceEntry(
  entry: TraceEntry,
  faults: readonly Fault[],
  frames: ReadonlyMap<number, string>,
): StepDescription {
  if ('link' in entry) {
    const name = entry.kind === 'replica' ? replicaName(entry.replica) : processName(entry.session);
    const change = entry.link.isUp ? 'reconnects to' : 'loses its connection to';
    return { sentence: `${name} ${change} ${replicaName(entry.link.peer)}`, detail: '' };
  }
  switch (entry.kind) {
    case 'replica':
      return describeReplicaStep(entry);
    case 'client':
      return describeClientStep(entry);
    case 'fault': {
      const fault = faults[entry.fault];
      const description = fault === undefined ? '' : showFault(fault, entry.replica).sentence;
      const phase = entry.phase === 'begin' ? 'begins' : 'ends';
      return { sentence: `fault ${String(entry.fault)} ${phase}: ${description}`, detail: '' };
    }
    case 'lost': {
      const name = frames.get(entry.frame) ?? `frame ${String(entry.frame)}`;
      return { sentence: `${name} ${LOSSES[entry.because]}`, detail: '' };
    }
  }
  return unreachable(entry);
}

/** Describes the effects of a step, one per line. */
export function describeEffects(entry: TraceEntry, operations: OperationsByRequest): string[] {
  if (entry.kind === 'replica') return effectLines(entry.effects, operations);
  if (entry.kind !== 'client') return [];
  return entry.effects.map((effect) => describeClientEffect(entry.session, effect, operations));
}

/**
 * Returns the frame number and a description, including sender and receiver, of each message that a
 * step sends.
 */
export function describeSentMessages(
  entry: TraceEntry,
): (readonly [frame: number, name: string])[] {
  if (entry.kind !== 'replica' && entry.kind !== 'client') return [];
  const from = entry.kind === 'replica' ? replicaName(entry.replica) : processName(entry.session);
  const messages: Message[] = [];
  for (const effect of entry.effects) {
    if (effect.kind === 'send' || effect.kind === 'reply') messages.push(effect.message);
  }
  return messages.flatMap((message, index) => {
    const sent = entry.sent[index];
    if (sent === undefined) return [];
    return [[sent.frame, `${messageName(message)} from ${from} to ${sent.to}`]];
  });
}
