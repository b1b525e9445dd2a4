// Applies decided commands and responds to the clients that wait for them.

import type { WaitingClient } from '../paxos/waiting-client.ts';
import type { Command, RegisterCommand, RequestCommand } from '../protocol/command.ts';
import { isNextConfiguration } from '../protocol/command.ts';
import type { ClientId, Slot } from '../protocol/ids.ts';
import { sessionAt } from '../protocol/ids.ts';
import { commandUnits } from '../protocol/limits.ts';
import type { ClientReply } from '../protocol/message.ts';
import { adoptConfiguration } from './adopt-configuration.ts';
import type { Step } from './outbox.ts';
import { recordCoverage, reply } from './outbox.ts';
import { isDisputed, isServing, pendingKey } from './replica.ts';
import { drainBufferedRequests } from './requests.ts';
import { clearProposedSequence } from './request-order.ts';
import { applyRegister, applyRequest, evictSessions } from './state-machine.ts';

/**
 * Responds to the client that waits at this replica for the request, if any. Responds at most once.
 */
function replyToWaiter(step: Step, slot: Slot, message: ClientReply): void {
  const waiter = takeWaiter(step, slot, message.client, message.request);
  if (waiter === undefined || isDisputed(step.replica)) return;
  const { client, request } = waiter;
  const isSameRequest = client === message.client && request === message.request;
  reply(step, isSameRequest ? message : { ...message, client, request });
}

/** Removes a pending request and returns the client that waits for it. */
function takeWaiter(
  { replica }: Step,
  slot: Slot,
  client: ClientId,
  request: number,
): WaitingClient | undefined {
  const { pending, rules } = replica;
  const waiter = rules.answered(pending, slot, pendingKey(client, request));
  if (waiter !== undefined) pending.delete(pendingKey(waiter.client, waiter.request));
  return waiter;
}

function executeRequest(step: Step, slot: Slot, command: RequestCommand): void {
  const { client, request, session, sequence } = command;
  const outcome = applyRequest(step, command);
  step.replica.timeAppliedAtMs = step.nowMs;
  if (outcome.kind === 'expired') {
    replyToWaiter(step, slot, { kind: 'expired', client, request });
    return;
  }
  const { result } = outcome;
  if (result === undefined) takeWaiter(step, slot, client, request);
  else replyToWaiter(step, slot, { kind: 'reply', client, request, result });
  if (session === null) return;
  if (outcome.kind === 'executed') clearProposedSequence(step.replica, session, sequence);
  drainBufferedRequests(step, session, sequence);
}

function executeRegister(step: Step, slot: Slot, command: RegisterCommand): void {
  const { client } = command;
  applyRegister(step, slot, command);
  step.replica.timeAppliedAtMs = step.nowMs;
  replyToWaiter(step, slot, { kind: 'registered', client, request: 0, session: sessionAt(slot) });
}

/**
 * Notifies the operator that its configuration change has taken effect. If the change removes this
 * leader, the next leader responds instead. Otherwise the operator might shut down the only replica
 * that knows the decision.
 */
function confirmChange(step: Step, slot: Slot): void {
  const { role } = step.replica;
  if (role.kind !== 'leader' || role.changeRequester?.slot !== slot || !isServing(step.replica))
    return;
  const { client, request } = role.changeRequester;
  role.changeRequester = null;
  reply(step, { kind: 'changed', client, request });
}

/** Applies the command decided for `slot`. */
export function executeCommand(step: Step, slot: Slot, command: Command): void {
  const { configuration } = step.replica;
  step.replica.logUnits += commandUnits(command);
  switch (command.kind) {
    case 'noop':
      return;
    case 'request':
      executeRequest(step, slot, command);
      return;
    case 'register':
      executeRegister(step, slot, command);
      return;
    case 'configure':
      if (configuration === null || !isNextConfiguration(command, configuration)) return;
      recordCoverage(step, 'configuration-applied');
      adoptConfiguration(step, command.configuration);
      // Earlier formats evict sessions only at a registration.
      if (command.configuration.settings !== undefined) evictSessions(step);
      confirmChange(step, slot);
  }
}
