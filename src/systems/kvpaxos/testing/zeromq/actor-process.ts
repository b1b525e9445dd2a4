// The socket-independent logic of a lockstep worker process. It holds the actors of one run,
// performs the controller's actions one at a time, sends the resulting frames and reports the
// results.

import { DecodeError } from '../../../../base/bytes.ts';
import { requestFormat } from '../../protocol/client-format.ts';
import type { Format } from '../../protocol/configuration.ts';
import { DEFAULT_SETTINGS } from '../../protocol/settings.ts';
import { toReplicaInput, isReply } from '../../replica/inputs.ts';
import type { Effect } from '../../replica/io.ts';
import { ownerOf } from '../library-ids.ts';
import type { ProtocolRules } from '../protocol-rules.ts';
import { decodeMessage } from '../../protocol/codec/message.ts';
import { replicaId } from '../../protocol/ids.ts';
import type { Message } from '../../protocol/message.ts';
import type { ActorPlan, Actors } from '../sim/simulate.ts';
import { newActors, performAction } from '../sim/simulate.ts';
import type { FrameId } from '../world/event.ts';
import type { ScheduledAction, ActionResult } from '../world/action.ts';
import { bytesHash } from '../world/trace-hash.ts';
import type { Ack, ControlCommand, Report, Tamper } from './control.ts';
import type { Mailbox } from './mailbox.ts';
import { newMailbox, openRun, bufferedPayload } from './mailbox.ts';
import { encodeFrame } from './wire.ts';

/** The worker's outgoing connections. */
export interface WorkerTransport {
  /** Sends a frame to a process. */
  post(host: string, bytes: Uint8Array): void;
  /** Sends a report to the controller. `effects` is JSON text. */
  report(report: Report, effects: string): void;
}

type ActionCommand = Extract<ControlCommand, { readonly kind: 'grant' }>;
type AwaitFramesCommand = Extract<ControlCommand, { readonly kind: 'await-frames' }>;

export interface ActorProcess {
  readonly transport: WorkerTransport;
  readonly mailbox: Mailbox;
  actors: Actors;
  plan: ActorPlan;
  clientFormat: Format;
  /** The wire format that each replica in this process currently writes. */
  readonly formats: Map<number, Format>;
  hosts: string[];
  clients: string;
  frameWaitMs: number;
  tamper: Tamper | null;
  /** The next sequence number of each link, keyed by sender, incarnation and receiver. */
  readonly linkSeqs: Map<string, number>;
  /**
   * Queued actions, in order. The first action is waiting for its input message to arrive from
   * another worker.
   */
  queuedActions: ActionCommand[];
  /**
   * The latest action whose input message the controller has reported as sent, and the time of that
   * report. The timeout for a missing message starts at this time.
   */
  due: { readonly serial: number; readonly sinceMs: number };
  frameWaits: AwaitFramesCommand[];
}

export function newActorProcess(code: ProtocolRules, transport: WorkerTransport): ActorProcess {
  return {
    transport,
    mailbox: newMailbox(),
    actors: newActors(),
    plan: { replicas: 0, settings: DEFAULT_SETTINGS, code },
    clientFormat: 1,
    formats: new Map(),
    hosts: [],
    clients: '',
    frameWaitMs: 0,
    tamper: null,
    linkSeqs: new Map(),
    queuedActions: [],
    due: { serial: 0, sinceMs: 0 },
    frameWaits: [],
  };
}

function beginRun(self: ActorProcess, command: ControlCommand & { kind: 'begin' }): void {
  openRun(self.mailbox, command.run);
  self.actors = newActors();
  const { replicas, settings } = command;
  self.plan = { replicas, settings, code: self.plan.code };
  self.clientFormat = command.clientFormat;
  self.formats.clear();
  self.hosts = [...command.hosts];
  self.clients = command.clients;
  self.frameWaitMs = command.frameWaitMs;
  self.tamper = command.tamper;
  self.linkSeqs.clear();
  self.queuedActions = [];
  self.frameWaits = [];
}

function isTampered(self: ActorProcess, from: string, to: string, linkSeq: number): boolean {
  const { tamper } = self;
  if (tamper === null) return false;
  return tamper.from === from && tamper.to === to && tamper.linkSeq === linkSeq;
}

function send(
  self: ActorProcess,
  from: string,
  fromIncarnation: number,
  to: string,
  message: Message,
  format: Format,
): void {
  const link = `${from}/${String(fromIncarnation)}>${to}`;
  const linkSeq = self.linkSeqs.get(link) ?? 0;
  self.linkSeqs.set(link, linkSeq + 1);
  const header = { run: self.mailbox.run, from, fromIncarnation, to, linkSeq };
  const { bytes, payloadAt } = encodeFrame(header, message, format);
  if (self.tamper !== null && isTampered(self, from, to, linkSeq)) {
    const { byte, bit = 0 } = self.tamper;
    const offset = payloadAt + byte;
    bytes[offset] = (bytes[offset] ?? 0) ^ (1 << bit);
  }
  const host = to.startsWith('r') ? self.hosts[Number(to.slice(1))] : self.clients;
  if (host !== undefined) self.transport.post(host, bytes);
}

function sendReplicaMessages(
  self: ActorProcess,
  action: ScheduledAction & { kind: 'replica' },
  effects: readonly Effect[],
): void {
  const from = `r${String(action.replica)}`;
  let format = action.input.kind === 'start' ? 1 : (self.formats.get(action.replica) ?? 1);
  for (const effect of effects) {
    if (effect.kind === 'configure') {
      format = effect.configuration.format;
    } else if (effect.kind === 'send') {
      const to = `r${String(effect.to)}`;
      send(self, from, action.incarnation, to, effect.message, format);
    } else if (effect.kind === 'reply') {
      const to = `c${String(ownerOf(effect.message.client))}`;
      send(self, from, action.incarnation, to, effect.message, self.clientFormat);
    }
  }
  self.formats.set(action.replica, format);
}

function sendAll(self: ActorProcess, action: ScheduledAction, result: ActionResult): void {
  if (action.kind === 'replica' && result.kind === 'replica') {
    sendReplicaMessages(self, action, result.effects);
  } else if (action.kind === 'client' && result.kind === 'client') {
    const from = `c${String(action.session)}`;
    for (const effect of result.effects) {
      if (effect.kind !== 'send') continue;
      const format = requestFormat(effect.message, self.clientFormat);
      send(self, from, 0, `r${String(effect.to)}`, effect.message, format);
    }
  }
}

/**
 * Decodes a frame's message and returns the action with that message as its input. Throws
 * `DecodeError` if the message is invalid.
 */
function withMessage(command: ActionCommand, frame: FrameId, payload: Uint8Array): ScheduledAction {
  const { grant: action } = command;
  const message = decodeMessage(payload);
  const from = replicaId(Number(frame.from.slice(1)));
  if (action.kind === 'client' && isReply(message)) {
    return { ...action, input: { kind: 'message', from, message }, payloadHash: 0 };
  }
  const input = toReplicaInput(from, message);
  if (action.kind === 'replica' && input !== null) return { ...action, input, payloadHash: 0 };
  throw new DecodeError(`${frame.to} cannot receive a ${message.kind} message`, 1);
}

function withoutMessage(command: ActionCommand): ScheduledAction | null {
  const { grant: action } = command;
  if (action.kind === 'digest') return action;
  if (action.input === null) return null;
  // The identical branches narrow the type. Spreading the union would lose the link between `kind`
  // and `input`.
  return action.kind === 'replica'
    ? { ...action, input: action.input, payloadHash: 0 }
    : { ...action, input: action.input, payloadHash: 0 };
}

function ack(
  self: ActorProcess,
  command: ActionCommand,
  outcome: Ack['outcome'],
  rest: Partial<Pick<Ack, 'digest' | 'detail' | 'inputHash'>>,
  effects = '[]',
): void {
  const { serial } = command;
  const { undecodable } = self.mailbox;
  const defaults = { digest: null, detail: null, inputHash: null };
  self.transport.report(
    { kind: 'ack', serial, outcome, ...defaults, ...rest, undecodable },
    effects,
  );
}

function performAndReport(
  self: ActorProcess,
  command: ActionCommand,
  action: ScheduledAction,
  inputHash: number | null,
): void {
  // A replica that crashed without losing its process must not remember anything.
  if (action.kind === 'replica' && action.input.kind === 'start') self.actors = newActors();
  const result = performAction(self.actors, self.plan, action);
  acknowledge(self, command, result, inputHash);
  sendAll(self, action, result);
}

function acknowledge(
  self: ActorProcess,
  command: ActionCommand,
  result: ActionResult,
  inputHash: number | null,
): void {
  switch (result.kind) {
    case 'replica':
      ack(
        self,
        command,
        'replica',
        { digest: result.digest, inputHash },
        JSON.stringify(result.effects),
      );
      return;
    case 'client':
      ack(self, command, 'client', { inputHash }, JSON.stringify(result.effects));
      return;
    case 'thrown':
      ack(self, command, 'thrown', { detail: result.detail, inputHash });
      return;
    case 'digest':
      ack(self, command, 'digest', { digest: result.digest });
      return;
    case 'killed':
      ack(self, command, 'failed', { detail: 'a worker process cannot perform a kill action' });
      return;
  }
}

function performFrame(
  self: ActorProcess,
  command: ActionCommand,
  frame: FrameId,
  payload: Uint8Array,
): void {
  const inputHash = bytesHash(payload);
  let action: ScheduledAction;
  try {
    action = withMessage(command, frame, payload);
  } catch (error) {
    if (!(error instanceof DecodeError)) throw error;
    self.mailbox.undecodable++;
    ack(self, command, 'undecodable', { detail: error.message, inputHash });
    return;
  }
  performAndReport(self, command, action, inputHash);
}

/** Performs an action. Returns false if the action's frame has not arrived yet. */
function tryAction(self: ActorProcess, command: ActionCommand): boolean {
  const frame = 'frame' in command.grant ? command.grant.frame : null;
  if (frame === null) {
    const action = withoutMessage(command);
    if (action === null)
      ack(self, command, 'failed', { detail: 'the action has neither an input nor a frame' });
    else performAndReport(self, command, action, null);
    return true;
  }
  const payload = bufferedPayload(self.mailbox, frame);
  if (payload === undefined) return false;
  performFrame(self, command, frame, payload);
  return true;
}

/**
 * Performs the queued actions in order, stopping at the first action whose frame has not arrived.
 */
function drainActions(self: ActorProcess): void {
  for (
    let command = self.queuedActions[0];
    command !== undefined;
    command = self.queuedActions[0]
  ) {
    try {
      if (!tryAction(self, command)) return;
    } catch (error) {
      const detail = error instanceof Error ? error.message : String(error);
      ack(self, command, 'failed', { detail });
    }
    self.queuedActions.shift();
  }
}

function enqueueAction(self: ActorProcess, command: ActionCommand): void {
  if (command.run !== self.mailbox.run) return;
  if (self.queuedActions.push(command) === 1) drainActions(self);
}

function haveFramesArrived(self: ActorProcess, command: AwaitFramesCommand): boolean {
  const { from, fromIncarnation } = command;
  return command.links.every(({ to, base, next }) => {
    for (let linkSeq = base; linkSeq < next; linkSeq++) {
      const frame = { from, fromIncarnation, to, linkSeq };
      if (bufferedPayload(self.mailbox, frame) === undefined) return false;
    }
    return true;
  });
}

function resolveFrameWaits(self: ActorProcess): void {
  self.frameWaits = self.frameWaits.filter((command) => {
    if (!haveFramesArrived(self, command)) return true;
    self.transport.report({ kind: 'parked', serial: command.serial }, '');
    return false;
  });
}

/** Returns whether any command is waiting for a frame. */
export function isWaitingForFrames(self: ActorProcess): boolean {
  return self.queuedActions.length > 0 || self.frameWaits.length > 0;
}

/**
 * Resumes the commands that were waiting for frames. Call it after adding frames to the mailbox.
 */
export function onFrames(self: ActorProcess): void {
  if (self.queuedActions.length > 0) drainActions(self);
  if (self.frameWaits.length > 0) resolveFrameWaits(self);
}

/** Reports an overdue frame as missing. Call it periodically. */
export function onTick(self: ActorProcess, nowMs: number): void {
  const [oldest] = self.queuedActions;
  if (oldest?.serial !== self.due.serial || nowMs - self.due.sinceMs < self.frameWaitMs) return;
  self.queuedActions.shift();
  ack(self, oldest, 'missing', {});
  drainActions(self);
}

/** Handles a controller command that concerns a run. */
export function handleRunCommand(
  self: ActorProcess,
  command: Exclude<ControlCommand, { readonly kind: 'peer' | 'gone' }>,
  nowMs: number,
): void {
  switch (command.kind) {
    case 'begin':
      beginRun(self, command);
      return;
    case 'route':
      if (command.run === self.mailbox.run) self.hosts[command.replica] = command.host;
      return;
    case 'grant':
      enqueueAction(self, command);
      return;
    case 'due':
      self.due = { serial: command.upTo, sinceMs: nowMs };
      return;
    case 'await-frames':
      if (command.run !== self.mailbox.run) return;
      self.frameWaits.push(command);
      resolveFrameWaits(self);
      return;
  }
}
