// Formats a path through the state space as text, with one line per event followed by its effects.

import type { KvOperation } from '../../src/kvpaxos/kv/operation.ts';
import { argumentsOf } from '../../src/kvpaxos/kv/operation-arguments.ts';
import { formatMessageSubject } from '../../src/kvpaxos/protocol/message-descriptors.ts';
import { formatBallot } from '../../src/kvpaxos/protocol/ballot.ts';
import type { Command } from '../../src/kvpaxos/protocol/command.ts';
import type { ClientReply } from '../../src/kvpaxos/protocol/message.ts';
import type { Effect } from '../../src/kvpaxos/replica/io.ts';
import type { NodeEvent } from './transition-cache.ts';
import { nodeEventAt } from './transition-cache.ts';
import type { DiskLoss } from './node.ts';
import type { PlannedRequest } from './types.ts';
import type { Event, ExplorerContext } from './world.ts';
import { applyEvent, initialWorld } from './world.ts';

const describeOperation = (operation: KvOperation): string =>
  operation.kind === 'commit'
    ? JSON.stringify(operation)
    : [operation.kind, operation.key, ...argumentsOf(operation).map(String)].join(' ');

function describeAction(action: PlannedRequest['action']): string {
  if (action.kind === 'register') return 'register a session';
  return action.kind === 'change' ? `change (${action.change.kind})` : describeOperation(action);
}

function describeRequest(request: PlannedRequest | undefined): string {
  if (request === undefined) return 'nothing';
  const { action, client } = request;
  const description = describeAction(action);
  return `c${String(client)}: ${description}`;
}

function describeCommand(command: Command): string {
  switch (command.kind) {
    case 'noop':
      return 'a no-op';
    case 'register':
      return `the registration of c${String(command.client)}`;
    case 'configure':
      return `configuration ${String(command.configuration.number)}`;
    case 'request':
      return `${describeOperation(command.operation)} of c${String(command.client)}`;
  }
}

function describeReply(reply: ClientReply): string {
  const to = `c${String(reply.client)}/${String(reply.request)}`;
  const description = reply.kind === 'reply' ? JSON.stringify(reply.result) : reply.kind;
  return `replies to ${to}: ${description}`;
}

function describeMessage({ to, stimulus }: NodeEvent): string {
  if (stimulus.kind !== 'message') return stimulus.kind;
  const { from, message } = stimulus;
  const entries = message.kind === 'accept' ? message.entries : [];
  const proposals = entries.map(
    ({ slot, command }) => `#${String(slot)} ${describeCommand(command)}`,
  );
  const route = `r${String(from)} → r${String(to)}`;
  const suffix = proposals.length === 0 ? '' : ` (${proposals.join(', ')})`;
  return `${route} ${message.kind} ${formatMessageSubject(message)}${suffix}`;
}

function describeDiskLoss(loss: DiskLoss): string {
  if (loss === 'nothing') return '';
  if (loss === 'everything') return ' without its disk';
  return ` with its acceptance at #${String(loss.slot)} damaged`;
}

function describeEvent({ cache, configuration }: ExplorerContext, event: Event): string {
  switch (event.kind) {
    case 'deliver': {
      const frame = describeMessage(nodeEventAt(cache, event.frame));
      return event.again ? `${frame} (a duplicate stays in flight)` : frame;
    }
    case 'lose':
      return `${describeMessage(nodeEventAt(cache, event.frame))} is lost`;
    case 'election':
      return `r${String(event.replica)} times out waiting for a leader and starts a pre-vote`;
    case 'heartbeat':
      return `r${String(event.replica)} sends heartbeats`;
    case 'sync':
      return `r${String(event.replica)} syncs a write to disk`;
    case 'crash':
      return `r${String(event.replica)} crashes and restarts${describeDiskLoss(event.loss)}`;
    case 'tick':
      return 'time passes';
    case 'ask': {
      const request = describeRequest(configuration.requests[event.request]);
      return `r${String(event.replica)} receives a request from ${request}`;
    }
    case 'silence':
      return `a request times out: ${describeRequest(configuration.requests[event.request])}`;
  }
}

/** Describes an effect. Returns null for effects that are not shown in a path. */
function describeEffect(effect: Effect): string | null {
  switch (effect.kind) {
    case 'lead':
      return `becomes leader with ballot ${formatBallot(effect.ballot)}`;
    case 'decide':
      return `decides #${String(effect.slot)}: ${describeCommand(effect.command)}`;
    case 'install':
      return `installs a snapshot of the slots before #${String(effect.slot)}`;
    case 'configure':
      return `is in configuration ${String(effect.configuration.number)}`;
    case 'reply':
      return describeReply(effect.message);
    case 'persist':
    case 'rewrite':
    case 'save-snapshot':
    case 'send':
    case 'timer':
    case 'halt':
    case 'self':
    case 'live':
    case 'follow':
    case 'apply':
    case 'mark':
      return null;
  }
}

/**
 * Describes a path that starts at the initial state, such as `Finding.path`. The effects of each
 * event are indented below it.
 */
export function describePath(context: ExplorerContext, path: readonly Event[]): string[] {
  const lines: string[] = [];
  let { world } = initialWorld(context);
  for (const event of path) {
    lines.push(describeEvent(context, event));
    const outcome = applyEvent(context, world, event);
    for (const { to, notes } of outcome.steps) {
      const descriptions = notes.map(describeEffect).filter((note) => note !== null);
      for (const note of descriptions) lines.push(`    r${String(to)} ${note}`);
    }
    const violations = outcome.violations.map(({ id, detail }) => `    ${id}: ${detail}`);
    lines.push(...new Set(violations));
    ({ world } = outcome);
  }
  return lines;
}
