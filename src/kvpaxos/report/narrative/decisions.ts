// Selects the decisions that a narrative mentions: a command whose client never learned the
// outcome, a command decided in two slots, or two commands decided in one slot. Routine decisions
// are omitted.

import type { TraceEntry } from '../../../lab/run/outcome.ts';
import { CLOCK_CLIENT } from '../../protocol/ids.ts';
import type { RunOperation } from '../../../lab/narrative/events.ts';
import { describeLogCommand } from './chosen-twice.ts';
import { processName, replicaName, requestName } from './names.ts';

type ReplicaEffect = (TraceEntry & { readonly kind: 'replica' })['effects'][number];
type Decision = ReplicaEffect & { readonly kind: 'decide' };

interface ObservedDecision {
  readonly effect: Decision;
  readonly replica: number;
  readonly command: string;
}

function commandKey({ command }: Decision): string {
  switch (command.kind) {
    case 'noop':
      return 'no-op';
    case 'request':
      // Commands that only advance log time all have the same request ID.
      if (command.client === CLOCK_CLIENT) return `time ${String(command.timeMs)}`;
      return requestName(command.client, command.request);
    case 'register':
      return `session of ${processName(command.client)} at ${String(command.timeMs)}`;
    case 'configure':
      return `configuration ${String(command.configuration.number)}`;
  }
}

/** Returns the first decision of each distinct pair of slot and command, in trace order. */
function firstDecisions(trace: readonly TraceEntry[]): ObservedDecision[] {
  const decisions = new Map<string, ObservedDecision>();
  for (const entry of trace) {
    if (entry.kind !== 'replica') continue;
    for (const effect of entry.effects) {
      if (effect.kind !== 'decide') continue;
      const command = commandKey(effect);
      const key = `${String(effect.slot)} ${command}`;
      if (!decisions.has(key)) decisions.set(key, { effect, replica: entry.replica, command });
    }
  }
  return [...decisions.values()];
}

type OperationsByRequest = ReadonlyMap<string, RunOperation>;

/** Returns whether the client never learned the command's outcome. */
function isIndeterminate(operations: OperationsByRequest, command: string): boolean {
  const outcome = operations.get(command)?.outcome;
  return outcome === 'info' || outcome === 'open';
}

function describeDecision(
  decision: ObservedDecision,
  operations: OperationsByRequest,
  isRepeat: boolean,
): string {
  const again = isRepeat ? ', again' : '';
  const slot = String(decision.effect.slot);
  return `${replicaName(decision.replica)} decides slot ${slot}: ${describeLogCommand(decision.effect.command, operations)}${again}`;
}

function tally<Key>(keys: readonly Key[]): Map<Key, number> {
  const counts = new Map<Key, number>();
  for (const key of keys) counts.set(key, (counts.get(key) ?? 0) + 1);
  return counts;
}

/** Returns descriptions of the notable decisions, keyed by their `decide` effect in the trace. */
export function describeNotableDecisions(
  trace: readonly TraceEntry[],
  operations: OperationsByRequest,
): ReadonlyMap<object, string> {
  const decisions = firstDecisions(trace);
  const slotCounts = tally(decisions.map(({ command }) => command));
  const commandCounts = tally(decisions.map(({ effect }) => effect.slot));
  const seenCommands = new Set<string>();
  const descriptions = new Map<object, string>();
  for (const decision of decisions) {
    const { command, effect } = decision;
    const isInMultipleSlots = effect.command.kind !== 'noop' && slotCounts.get(command) !== 1;
    if (
      isInMultipleSlots ||
      commandCounts.get(effect.slot) !== 1 ||
      isIndeterminate(operations, command)
    ) {
      descriptions.set(
        effect,
        describeDecision(decision, operations, isInMultipleSlots && seenCommands.has(command)),
      );
    }
    seenCommands.add(command);
  }
  return descriptions;
}
